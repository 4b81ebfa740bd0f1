// Connect's transforms.* and predicates.* in a pipeline file. Unlike Connect, it reports keys that
// would have no effect.
#include <algorithm>

#include "connect/pipeline/connect_keys.hpp"

namespace weir::connect::pipeline {
namespace {

class transform_key_reader {
  public:
    transform_key_reader(const std::vector<config::flat_entry>& keys, const std::string& key,
                         const component_context& context)
        : keys_(keys), prefix_(key + "."), context_(context) {}

    std::vector<data::transform_step> read() {
        const auto names = names_in("transforms");
        const auto predicates = names_in("predicates");
        if (names.empty()) return {};
        if (const auto* steps = find("smt")) error(*steps, "cannot be combined with transforms");
        config::document_value steps{.kind = config::value_kind::list};
        for (const auto& name : names) {
            const auto* predicate = find(name + ".predicate");
            if (predicate != nullptr &&
                std::ranges::count(predicates, "predicates." + predicate->value->text) == 0) {
                error(*predicate, "names a predicate that is not defined in predicates");
                return {};
            }
            auto step = step_of(keys_, name);
            step.place = step.entries.empty() ? find("transforms")->place : step.entries[0].place;
            check_escapes(step, prefix_ + name, false, context_.into);
            steps.place = step.place;
            steps.items.push_back(std::move(step));
        }
        return read_named(steps, names);
    }

  private:
    void error(const config::flat_entry& at, std::string reason) const {
        context_.into.errors.push_back(
            {.place = at.place, .key = prefix_ + at.name, .reason = std::move(reason)});
    }

    const config::flat_entry* find(std::string_view name) const {
        const auto found = std::ranges::find(keys_, name, &config::flat_entry::name);
        return found == keys_.end() ? nullptr : &*found;
    }

    // "transforms.a" and so on, in the order of the list or, without one, of the file.
    std::vector<std::string> names_in(const std::string& list) const {
        constexpr std::size_t names_max = 101;  // read_steps() rejects so many
        std::vector<std::string> out;
        const auto add = [&out](std::string name) {
            if (out.size() < names_max && std::ranges::count(out, name) == 0)
                out.push_back(std::move(name));
        };
        const auto* listed = find(list);
        const auto text = listed == nullptr ? "" : config::text_of(*listed->value);
        if (!text) error(*listed, "must be a list of names; a list of tables belongs in smt");
        const auto below = list + ".";
        for (const auto& alias : connect_list(text.value_or("")))
            add(below + alias);
        for (const auto& each : keys_) {
            if (!each.name.starts_with(below)) continue;
            const auto dot = each.name.find('.', below.size());
            const auto owns = [&](const auto& name) { return each.name.starts_with(name + "."); };
            if (dot >= each.name.size() - 1) {
                error(each, "must be a table with the key type");
            } else if (listed == nullptr) {
                add(each.name.substr(0, dot));
            } else if (std::ranges::none_of(out, owns)) {
                error(each, "is not used: add its name to " + list + ", or remove it");
            }
        }
        return out;
    }

    // read_steps() names a predicate's options as if they were the step's.
    void name_key(const std::string& step, const std::string& option, config::problem& into) const {
        into.key = prefix_ + step + option;
        const auto* predicate = find(step + ".predicate");
        if (predicate == nullptr || option == ".type" || find(step + option) != nullptr) return;
        if (const auto* written = find("predicates." + predicate->value->text + option)) {
            into.key = prefix_ + written->name;
            into.place = written->value->place;
        }
    }

    // Errors name "transforms.a.field" in place of "transforms[0].field".
    std::vector<data::transform_step> read_named(const config::document_value& steps,
                                                 const std::vector<std::string>& names) const {
        auto& errors = context_.into.errors;
        const auto errors_before = errors.size();
        auto out = read_steps(steps, prefix_ + "transforms", context_);
        for (std::size_t index = 0; index < names.size(); ++index) {
            const auto numbered = prefix_ + "transforms[" + std::to_string(index) + "]";
            for (auto& each : std::span(errors).subspan(errors_before)) {
                if (each.key.starts_with(numbered))
                    name_key(names[index], each.key.substr(numbered.size()), each);
            }
        }
        return out;
    }

    const std::vector<config::flat_entry>& keys_;
    std::string prefix_;
    const component_context& context_;
};

}  // namespace

std::vector<data::transform_step> read_transform_keys(const std::vector<config::flat_entry>& keys,
                                                      const std::string& key,
                                                      const component_context& context) {
    return transform_key_reader(keys, key, context).read();
}

}  // namespace weir::connect::pipeline
