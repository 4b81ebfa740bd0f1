// Prints a schema with the member order and the name forms of Avro's Java library.
#include <set>

#include "connect/avro/jackson_text.hpp"
#include "connect/avro/schema.hpp"

namespace weir::connect::avro {
namespace {

// Whether Java recognizes the logical type on this type.
bool has_standard_logical_type(const node& type) {
    const auto name = type.properties["logicalType"].string();
    const bool is_decimal = name == "decimal" && type.properties["precision"].integer() > 0;
    switch (type.type) {
        case kind::int32:
            return name == "date" || name == "time-millis";
        case kind::int64:
            return name == "time-micros" || name.starts_with("timestamp-") ||
                   name.starts_with("local-timestamp-");
        case kind::string:
            return name == "uuid";
        case kind::bytes:
            return is_decimal || name == "big-decimal";
        case kind::fixed:
            return is_decimal || name == "uuid" || name == "duration";
        default:
            return false;
    }
}

std::string_view relative_name(std::string_view full_name, const node* scope) {
    const auto name = split_name(full_name);
    const bool is_local = scope != nullptr && name.space == scope->name_space();
    return is_local && !kind_named(name.simple) ? name.simple : full_name;
}

class schema_printer {
  public:
    schema_printer(const schema& parsed, print_form form)
        : schema_(parsed),
          form_(form),
          order_(form == print_form::plain ? member_order::original : member_order::sorted) {}

    std::string run() {
        write_type(schema_.root, nullptr, 0);
        return std::move(out_);
    }

  private:
    bool normalizes() const { return form_ != print_form::plain; }

    void write_string(std::string_view text) {
        base::json::append_quoted(out_, text, base::json::escape_style::jackson);
    }

    void write_text(const char* name, std::string_view text) {
        append_member_name(out_, name);
        write_string(text);
    }

    void write_value(std::string_view name, const base::json::value& value) {
        append_member_name(out_, name);
        append_jackson_text(out_, value, order_);
    }

    // `scope` is the enclosing record.
    void write_type(node_index index, const node* scope, std::size_t depth) {
        const auto& type = schema_[index];
        if (type.type == kind::union_of) {
            out_ += '[';
            for (const auto branch : type.children) {
                append_separator(out_);
                write_type(branch, scope, depth + 1);
            }
            out_ += ']';
            return;
        }
        if (is_primitive(type.type) && type.properties.is_null()) return write_string(type.label());
        if (is_named(type.type)) {
            // A chain of imported types may be longer than the stack allows.
            const bool expands = form_ == print_form::expanded && depth < schema_depth_max;
            if ((type.is_imported && !expands) || !defined_.insert(type.name).second)
                return write_string(relative_name(type.name, scope));
        }
        out_ += '{';
        write_text("type", type.is_error && !normalizes() ? "error" : name_of(type.type));
        if (is_named(type.type)) write_definition(type, scope, depth);
        for (const auto child : type.children) {
            append_member_name(out_, type.type == kind::array ? "items" : "values");
            write_type(child, scope, depth + 1);
        }
        write_properties(type);
        write_aliases(type.aliases, &type);
        out_ += '}';
    }

    void write_definition(const node& type, const node* scope, std::size_t depth) {
        write_text("name", type.simple_name());
        if (type.name_space() != (scope != nullptr ? scope->name_space() : ""))
            write_text("namespace", type.name_space());
        if (type.doc && !(normalizes() && type.doc->empty())) write_text("doc", *type.doc);
        if (type.type == kind::fixed) return write_value("size", type.size);
        append_member_name(out_, type.type == kind::record ? "fields" : "symbols");
        out_ += '[';
        for (const auto& each : type.fields)
            write_field(each, type, depth);
        for (const auto& symbol : type.symbols) {
            append_separator(out_);
            write_string(symbol);
        }
        out_ += ']';
        if (type.default_symbol) write_text("default", *type.default_symbol);
    }

    void write_field(const field& member, const node& record, std::size_t depth) {
        append_separator(out_);
        out_ += '{';
        write_text("name", member.name);
        append_member_name(out_, "type");
        write_type(member.type, &record, depth + 1);
        if (member.doc) write_text("doc", *member.doc);
        if (member.default_value) write_default(*member.default_value, schema_[member.type]);
        if (!member.order.empty()) write_text("order", member.order);
        write_aliases(member.aliases, nullptr);
        for (const auto* each : ordered_members(member.properties, order_))
            write_value(each->name, each->content);
        out_ += '}';
    }

    // Normalizing turns the default 1 of a double into 1.0.
    void write_default(const base::json::value& value, const node& type) {
        const auto first = type.children.empty() ? type.type : schema_[type.children[0]].type;
        const auto number = value.real();
        if (normalizes() && number && (first == kind::float32 || first == kind::float64))
            return write_value("default", base::json::value::of_real(*number));
        write_value("default", value);
    }

    // Normalizing puts the logical type and its parameters first.
    void write_properties(const node& type) {
        const auto members = ordered_members(type.properties, order_);
        const bool is_logical = normalizes() && has_standard_logical_type(type);
        const bool is_decimal = is_logical && type.properties["logicalType"].string() == "decimal";
        const auto leads = [&](const base::json::member& each) {
            if (each.name == "scale") return is_decimal && each.content.integer() != 0;
            if (each.name == "precision") return is_decimal;
            return is_logical && each.name == "logicalType";
        };
        for (const bool is_leading : {true, false})
            for (const auto* each : members)
                if (leads(*each) == is_leading) write_value(each->name, each->content);
    }

    // `owner` is null for the aliases of a field.
    void write_aliases(std::vector<std::string> aliases, const node* owner) {
        if (aliases.empty()) return;
        if (normalizes()) {
            std::set<std::string> sorted;
            for (const auto& alias : aliases)
                sorted.insert(alias);
            aliases.clear();
            for (const auto& alias : sorted)
                aliases.push_back(alias);
        }
        append_member_name(out_, "aliases");
        out_ += '[';
        for (auto& alias : aliases) {
            // Java omits this dot, which moves the alias into the owner's namespace.
            if (owner != nullptr && owner->name.contains('.') && !alias.contains('.'))
                alias.insert(0, ".");
            append_separator(out_);
            write_string(relative_name(alias, owner));
        }
        out_ += ']';
    }

    const schema& schema_;
    print_form form_;
    member_order order_;
    std::set<std::string> defined_;
    std::string out_;
};

}  // namespace

std::string print(const schema& parsed, print_form form) {
    return schema_printer(parsed, form).run();
}

}  // namespace weir::connect::avro
