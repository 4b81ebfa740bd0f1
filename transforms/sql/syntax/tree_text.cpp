// tree_text: a statement's syntax as text, without positions. Pure.
#include <map>

#include "transforms/sql/syntax/syntax.hpp"

namespace weir::transforms::sql {
namespace {

// Every text and list has its size in front, so different trees have different texts.
class tree_writer {
  public:
    std::string out;

    void add(const select_statement& of) {
        add(of.into);
        add_list(of.outputs);
        add_list(of.from);
        add_list(of.group_by);
        add_list(of.order_by);
        add_list(of.distinct_on);
        add_list(of.branches);
        for (const auto* each : {&of.where, &of.having, &of.limit, &of.offset})
            add(*each);
        add_flags({of.combination == set_operator::except,
                   of.combination == set_operator::intersect, of.is_distinct});
    }

  private:
    template <class Item>
    void add_list(const std::vector<Item>& items) {
        add(std::ssize(items));
        for (const auto& each : items)
            add(each);
    }
    void add_flags(std::initializer_list<bool> flags) {
        std::int64_t bits = 0;
        for (const bool each : flags)
            bits = bits * 2 + (each ? 1 : 0);
        add(bits);
    }
    void add(std::int64_t number) {
        if (number != 0) out += std::to_string(number);
        out += ',';
    }
    void add(const std::string& text) {
        add(std::ssize(text));
        out += text;
    }
    // Later references to a query of WITH have only its number.
    void add(const std::shared_ptr<const select_statement>& of) {
        if (!of) return add(0);
        const auto [found, is_first] = numbers_.try_emplace(of.get(), std::ssize(numbers_) + 1);
        add(found->second);
        if (is_first) add(*of);
    }
    void add(const written_type& of) {
        add_list(of.names);
        add_list(of.modifiers);
        add_flags({of.is_array});
    }
    void add(const std::optional<syntax_node>& of) {
        add_flags({of.has_value()});
        if (of) add(*of);
    }
    void add(const syntax_node& of) {
        add(static_cast<int>(of.kind));
        add(of.text);
        add_list(of.names);
        add_list(of.arguments);
        add(of.into);
        add(of.select);
        add_flags({of.has_value, of.has_else, of.is_star, of.is_distinct, of.is_try, of.is_over,
                   of.is_within_group, of.is_descending, of.nulls_first});
    }
    void add(const select_output& of) {
        add(of.value);
        add(of.name);
    }
    void add(const select_order& of) {
        add(of.by);
        add_flags({of.is_descending, of.nulls_first.value_or(of.is_descending)});
    }
    void add(const select_origin& of) {
        add(of.name);
        add(of.alias);
        add_list(of.columns);
        add_list(of.column_types);
        add(of.function);
        add(of.select);
        add(of.outer_level);
        add_list(of.group);
        add_list(of.using_columns);
        add(of.on);
        add_flags({of.has_ordinality, of.is_outer, of.is_preserved});
    }

    std::map<const select_statement*, std::int64_t> numbers_;
};

}  // namespace

std::string tree_text(const select_statement& of) {
    tree_writer writer;
    writer.add(of);
    return std::move(writer.out);
}

}  // namespace weir::transforms::sql
