// RegexRouter: a topic that a pattern matches gets another name.
#include <array>

#include "transforms/smt/name_rewriter.hpp"

namespace weir::transforms::smt {
namespace {

constexpr std::array regex_router_options = {option{.name = "regex", .required = true},
                                             option{.name = "replacement", .required = true}};

class regex_router final : public step {
  public:
    explicit regex_router(const making& from)
        : topics_(from, from.read(regex_router_options), "") {}

    outcome apply(data::record& change, data::arena& memory) override {
        if (const auto topic = topics_.rewrite(data::view(change.topic), memory))
            change.topic = data::text_of(*topic);
        return true;
    }

  private:
    name_rewriter topics_;
};

}  // namespace

made_step make_regex_router(const making& from) {
    return std::make_unique<regex_router>(from);
}

}  // namespace weir::transforms::smt
