// A clang-tidy check that finds a call whose result depends on the order of its arguments: one of
// them changes or moves a variable that another uses. GCC evaluates them from the right, and clang
// from the left.
#include <clang-tidy/ClangTidyCheck.h>
#include <clang-tidy/ClangTidyModule.h>
#include <clang-tidy/ClangTidyModuleRegistry.h>
#include <clang/AST/ExprCXX.h>

#include <algorithm>
#include <optional>
#include <vector>

namespace {

using namespace clang;
using llvm::dyn_cast;
using llvm::isa;

// A variable, or null for `this`, and then members.
using path = std::vector<const ValueDecl*>;

std::optional<path> path_of(const Expr* expression) {
    expression = expression->IgnoreParenImpCasts();
    if (isa<CXXThisExpr>(expression)) return path{nullptr};
    if (const auto* name = dyn_cast<DeclRefExpr>(expression))
        return isa<VarDecl, BindingDecl>(name->getDecl()) ? std::optional(path{name->getDecl()})
                                                          : std::nullopt;
    if (const auto* member = dyn_cast<MemberExpr>(expression)) {
        auto out =
            isa<FieldDecl>(member->getMemberDecl()) ? path_of(member->getBase()) : std::nullopt;
        if (out) out->push_back(member->getMemberDecl());
        return out;
    }
    if (const auto* unary = dyn_cast<UnaryOperator>(expression))
        return unary->getOpcode() == UO_Deref ? path_of(unary->getSubExpr()) : std::nullopt;
    if (const auto* call = dyn_cast<CXXOperatorCallExpr>(expression)) {
        const bool is_access = call->getOperator() == OO_Arrow || call->getOperator() == OO_Star;
        return is_access && call->getNumArgs() == 1 ? path_of(call->getArg(0)) : std::nullopt;
    }
    const auto* call = dyn_cast<CallExpr>(expression);
    return call != nullptr && call->isCallToStdMove() ? path_of(call->getArg(0)) : std::nullopt;
}

// A getter of a reference only gives access, and so does a method with a const overload.
bool changes_object(const CXXMethodDecl& method) {
    if (method.isConst() || method.isStatic()) return false;
    if (method.getNumParams() == 0 && method.getReturnType()->isLValueReferenceType()) return false;
    const auto overloads = method.getParent()->lookup(method.getDeclName());
    return std::none_of(overloads.begin(), overloads.end(), [](const NamedDecl* each) {
        const auto* other = llvm::dyn_cast_or_null<CXXMethodDecl>(each->getAsFunction());
        return other != nullptr && other->isConst();
    });
}

bool changes_argument(const FunctionDecl& function, unsigned index, const Expr& argument) {
    if (index >= function.getNumParams()) return false;
    const auto type = function.getParamDecl(index)->getType();
    if (!type->isReferenceType() || type.getNonReferenceType().isConstQualified()) return false;
    if (type->isRValueReferenceType())
        return argument.isXValue() && !isa<MaterializeTemporaryExpr>(argument) &&
               !argument.getType().isTriviallyCopyableType(function.getASTContext());
    // Constructors store their references, and most templates pass them on.
    if (isa<CXXConstructorDecl>(function)) return false;
    return !function.isTemplateInstantiation() ||
           (index == 0 && function.getIdentifier() != nullptr && function.getName() == "exchange");
}

struct accesses {
    std::vector<path> used;
    std::vector<path> changed;

    void change(const Expr* expression) {
        if (auto found = path_of(expression)) changed.push_back(std::move(*found));
    }

    void add_arguments(const FunctionDecl& function, llvm::ArrayRef<const Expr*> arguments) {
        for (unsigned index = 0; index < arguments.size(); ++index) {
            if (changes_argument(function, index, *arguments[index])) change(arguments[index]);
        }
    }

    void add_call(const CallExpr& call, const FunctionDecl& function) {
        llvm::ArrayRef<const Expr*> arguments(call.getArgs(), call.getNumArgs());
        const auto* method = dyn_cast<CXXMethodDecl>(&function);
        const Expr* object = nullptr;
        if (const auto* member = dyn_cast<CXXMemberCallExpr>(&call)) {
            object = member->getImplicitObjectArgument();
        } else if (method != nullptr && isa<CXXOperatorCallExpr>(call)) {
            object = arguments.front();
            arguments = arguments.drop_front();
        }
        if (object != nullptr && method != nullptr && changes_object(*method)) change(object);
        add_arguments(function, arguments);
    }

    void add(const Stmt* node) {
        if (node == nullptr || isa<UnaryExprOrTypeTraitExpr>(node)) return;
        const auto* expression = dyn_cast<Expr>(node);
        if (auto found = expression != nullptr ? path_of(expression) : std::nullopt)
            return used.push_back(std::move(*found));
        if (const auto* lambda = dyn_cast<LambdaExpr>(node)) {
            for (const auto* each : lambda->capture_inits())
                add_operand(each);
            return;
        }
        if (const auto* call = dyn_cast<CallExpr>(node); call != nullptr && call->getDirectCallee())
            add_call(*call, *call->getDirectCallee());
        if (const auto* made = dyn_cast<CXXConstructExpr>(node))
            add_arguments(*made->getConstructor(), {made->getArgs(), made->getNumArgs()});
        if (const auto* unary = dyn_cast<UnaryOperator>(node);
            unary != nullptr && unary->isIncrementDecrementOp())
            change(unary->getSubExpr());
        if (const auto* binary = dyn_cast<BinaryOperator>(node);
            binary != nullptr && binary->isAssignmentOp())
            change(binary->getLHS());
        for (const auto* each : node->children())
            add(each);
    }

    // A reference to a variable is the same before and after a change.
    void add_operand(const Expr* operand) {
        if (operand == nullptr || isa<CXXThisExpr>(operand->IgnoreImpCasts())) return;
        const bool is_reference = operand->isGLValue() && !isa<MaterializeTemporaryExpr>(operand);
        const auto* plain = operand->IgnoreParenImpCasts();
        if (const auto* call = dyn_cast<CallExpr>(plain);
            call != nullptr && call->isCallToStdMove())
            plain = call->getArg(0);
        const bool is_indirect = isa<CXXOperatorCallExpr>(plain);
        if (!is_reference || is_indirect || !path_of(operand)) add(operand);
    }
};

bool overlap(const path& first, const path& second) {
    const auto size = static_cast<std::ptrdiff_t>(std::min(first.size(), second.size()));
    return std::equal(first.begin(), first.begin() + size, second.begin());
}

// Empty if the language fixes their order.
std::vector<const Expr*> unordered_operands(const Expr& parent) {
    if (const auto* made = dyn_cast<CXXConstructExpr>(&parent)) {
        if (made->isListInitialization()) return {};
        return {made->arg_begin(), made->arg_end()};
    }
    if (const auto* binary = dyn_cast<BinaryOperator>(&parent)) {
        if (binary->isAssignmentOp() || binary->isLogicalOp() || binary->isShiftOp() ||
            binary->isCommaOp())
            return {};
        return {binary->getLHS(), binary->getRHS()};
    }
    const auto& call = llvm::cast<CallExpr>(parent);
    std::vector<const Expr*> out(call.arg_begin(), call.arg_end());
    const auto* overloaded = dyn_cast<CXXOperatorCallExpr>(&call);
    if (overloaded == nullptr) return out;
    const auto kind = overloaded->getOperator();
    if (kind == OO_Call) return {out.begin() + 1, out.end()};
    if (overloaded->isAssignmentOp() || kind == OO_LessLess || kind == OO_GreaterGreater ||
        kind == OO_Subscript)
        return {};
    return out;
}

struct argument_order final : tidy::ClangTidyCheck {
    using ClangTidyCheck::ClangTidyCheck;

    void registerMatchers(ast_matchers::MatchFinder* finder) override {
        using namespace ast_matchers;
        finder->addMatcher(
            expr(anyOf(callExpr(), cxxConstructExpr(), binaryOperator())).bind("call"), this);
    }

    void check(const ast_matchers::MatchFinder::MatchResult& found) override {
        const auto& call = *found.Nodes.getNodeAs<Expr>("call");
        const auto operands = unordered_operands(call);
        if (operands.size() < 2 || call.isInstantiationDependent()) return;
        std::vector<accesses> all(operands.size());
        for (std::size_t index = 0; index < operands.size(); ++index)
            all[index].add_operand(operands[index]);
        for (const auto& writer : all) {
            for (const auto& changed : writer.changed) {
                const auto is_used = [&](const accesses& other) {
                    return &other != &writer &&
                           std::any_of(other.used.begin(), other.used.end(),
                                       [&](const path& each) { return overlap(each, changed); });
                };
                if (std::none_of(all.begin(), all.end(), is_used)) continue;
                diag(call.getExprLoc(),
                     "one operand may change '%0' and another uses it; compute them in separate "
                     "statements")
                    << (changed.back() != nullptr ? changed.back()->getName() : "this");
                return;
            }
        }
    }
};

struct checks final : tidy::ClangTidyModule {
    void addCheckFactories(tidy::ClangTidyCheckFactories& factories) override {
        factories.registerCheck<argument_order>("weir-argument-order");
    }
};

const tidy::ClangTidyModuleRegistry::Add<checks> registration("weir-order", "Order of arguments");

}  // namespace
