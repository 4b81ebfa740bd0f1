// A clang-tidy plugin that limits all checks to declarations outside system headers. clang-tidy 19
// spends two thirds of its time there, on findings that it then discards. tests/lint.py loads it.
#include <clang-tidy/ClangTidyCheck.h>
#include <clang-tidy/ClangTidyModule.h>
#include <clang-tidy/ClangTidyModuleRegistry.h>

#include <vector>

namespace {

using clang::ast_matchers::MatchFinder;

struct own_code final : clang::tidy::ClangTidyCheck {
    using ClangTidyCheck::ClangTidyCheck;

    // The translation unit is matched before its declarations are visited.
    void registerMatchers(MatchFinder* finder) override {
        finder->addMatcher(clang::ast_matchers::translationUnitDecl(), this);
    }

    void check(const MatchFinder::MatchResult& unit) override {
        std::vector<clang::Decl*> scope;
        for (auto* each : unit.Context->getTranslationUnitDecl()->noload_decls()) {
            if (!unit.SourceManager->isInSystemHeader(each->getLocation())) scope.push_back(each);
        }
        unit.Context->setTraversalScope(scope);
    }
};

struct checks final : clang::tidy::ClangTidyModule {
    void addCheckFactories(clang::tidy::ClangTidyCheckFactories& factories) override {
        factories.registerCheck<own_code>("weir-own-code");
    }
};

const clang::tidy::ClangTidyModuleRegistry::Add<checks> registration("weir", "Weir's checks");

}  // namespace
