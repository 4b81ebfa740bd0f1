#include "connectors/iceberg/verify/table_pair.hpp"

#include <algorithm>

#include "base/text/lists.hpp"
#include "connectors/iceberg/rows/cell_maker.hpp"

namespace weir::connectors::iceberg::verify {
namespace {

// For a message. Elements are not quoted.
std::string nested_text(const column& type, std::string_view cell) {
    const auto& element = type.children.front();
    if (type.kind != column_kind::list || !element.children.empty()) return "...";
    const auto shown = [](const auto& text) { return text.value_or("NULL"); };
    return "{" + base::join(element_texts(type, cell), ",", shown) + "}";
}

}  // namespace

result<std::unique_ptr<table>> open_copy(run_context& context, const table_name& name) {
    const auto found = context.around.tables->load(name);
    if (!found) return failure_of(name, found.error());
    return *found ? table::open(context, name, **found) : nullptr;
}

table_pair::table_pair(run_context& context, const source_table& source, const table& copy,
                       std::set<std::string>& unreadable)
    : context_(context), source_(source), unreadable_(unreadable) {
    const auto& described = source.description["columns"].items();
    for (std::size_t position = 0; position < described.size(); ++position)
        add_column(position, copy);
    choose_key(copy);
    // Otherwise the source has said which columns it leaves out.
    if (!source.is_view() || !source.description["uncompared"].items().empty()) return;
    for (const auto& each : copy.columns()) {
        const auto is_same = [&](const json& own) { return own["field"].string() == each.name; };
        if (!each.name.starts_with('_') && std::ranges::none_of(described, is_same))
            uncompared_.push_back(each.name + " is not compared: the source's result lacks it");
    }
}

void table_pair::add_column(std::size_t position, const table& copy) {
    const auto& options = context_.options;
    const auto& described = source_.description["columns"].items()[position];
    const std::string name(described["name"].string());
    const std::string field(described["field"].string());
    const auto& listed = options.columns.schema;
    const bool is_left_out =
        options.excludes(source_.description["routed_topic"].string(), field) ||
        (listed && std::ranges::count(listed->columns, field, &column::name) == 0);
    if (is_left_out && !described["is_key"].is_true()) return omitted_.push_back(name);
    const auto found = std::ranges::find(copy.columns(), field, &column::name);
    if (found == copy.columns().end()) return absent_.push_back(field);
    if (unreadable_.contains(name))
        return uncompared_.push_back(name + " is not compared: the source has a value that is no " +
                                     type_name(*found));
    const bool may_lose_scale = described["may_lose_scale"].is_true();
    if (may_lose_scale && !found->children.empty() && !is_number(found->children.front()))
        return uncompared_.push_back(name +
                                     " is not compared: its numbers may be spelled otherwise");
    names_.push_back(name);
    columns_.push_back(*found);
    const auto& leaf = found->children.empty() ? *found : found->children.front();
    const bool is_float = leaf.kind == column_kind::float32 || leaf.kind == column_kind::float64;
    cells_.push_back({.position = position,
                      .ignores_scale = may_lose_scale && found->kind == column_kind::string,
                      .may_round = is_float && described["is_decimal"].is_true()});
}

void table_pair::choose_key(const table& copy) {
    std::vector<std::string> wanted;
    for (const auto& each : source_.description["columns"].items()) {
        if (each["is_key"].is_true() && source_.description["has_key"].is_true())
            wanted.emplace_back(each["name"].string());
    }
    // The key of a view only labels its rows, so that of the copy will do.
    for (const auto& [name, encoding] : copy.ledger.key_sources) {
        if (source_.is_view()) wanted.push_back(name);
    }
    for (std::size_t index = 0; index < names_.size(); ++index) {
        if (std::ranges::count(wanted, names_[index]) > 0) key_.push_back(index);
    }
    // A part of a key does not identify a row.
    if (key_.size() != wanted.size()) key_.clear();
}

void table_pair::report_columns() const {
    for (const auto& each : absent_)
        source_.report("missing", "the copy lacks the column " + each);
    for (const auto& each : uncompared_)
        source_.report("incomplete", "column " + each);
    if (!omitted_.empty())
        source_.report("note", "the sink's options leave out " + base::join(omitted_, ", "));
    for (std::size_t index = 0; index < cells_.size(); ++index) {
        const auto subject = "column " + names_[index];
        if (cells_[index].ignores_scale)
            source_.report("note", subject + " is compared without zeros at the end of a fraction");
        if (cells_[index].may_round && !columns_[index].children.empty())
            source_.report("incomplete", subject + " is compared only as far as " +
                                             type_name(columns_[index]) + " keeps its digits");
        if (cells_[index].unfit.empty()) continue;
        source_.report("incomplete", subject + " has a value that " + cells_[index].unfit +
                                         "; it is compared as the nearest " +
                                         type_name(columns_[index]) + ", or as null");
    }
}

sink_cell table_pair::normalized(std::size_t column, sink_cell cell) const {
    if (!cells_[column].ignores_scale || cell.is != cell_state::text) return cell;
    auto text = cell.text();
    if (!text.contains('.')) return cell;
    text = text.substr(0, text.find_last_not_of('0') + 1);
    if (text.ends_with('.')) text.remove_suffix(1);
    return sink_cell::of(text);
}

result<> table_pair::scan_source(const visitor& visit) {
    std::vector<column_plan> plans;
    plans.reserve(columns_.size());
    for (const auto& each : columns_)
        plans.push_back(plan_column(each, {.is = data::encoding::json_text, .is_exact = true}, 0));
    const auto width = source_.description["columns"].items().size();
    const auto unreadable_before = unreadable_.size();
    bool has_other_width = false;
    cell_maker maker;
    data::arena memory;
    std::vector<sink_cell> row(columns_.size());
    const auto convert = [&](std::span<const weir_text> texts, std::uint64_t version) {
        has_other_width |= texts.size() != width;
        if (has_other_width) return;
        memory.clear();
        for (std::size_t index = 0; index < row.size(); ++index) {
            const auto text = texts[cells_[index].position];
            const auto value =
                text.data == nullptr ? data::make_null() : data::make_string(sdk::view(text));
            const auto fit = cells_[index].may_round
                                 ? maker.make_exact(plans[index], value, memory, row[index])
                                 : maker.make(plans[index], value, memory, row[index]);
            if (fit == value_fit::invalid) unreadable_.insert(names_[index]);
            if (fit != value_fit::exact) cells_[index].unfit = maker.why();
            row[index] = normalized(index, row[index]);
        }
        visit({row, version, texts});
    };
    if (const auto done = source_.reader.scan(source_.index, convert); !done.is_ok())
        return refuse(done.reason);
    if (has_other_width) return refuse("the source's rows do not have the columns that it lists");
    if (unreadable_.size() == unreadable_before) return {};
    return restart_for("its values do not fit the types of the copy");
}

result<> table_pair::scan_copy(const visitor& visit) const {
    const auto copy = open_copy(context_, source_.copy);
    if (!copy) return std::unexpected(copy.error());
    if (*copy == nullptr) return restart_for("the copy was dropped during the comparison");
    for (const auto& each : columns_) {
        if (std::ranges::count((*copy)->columns(), each) == 0)
            return restart_for("the copy's columns have changed during the comparison");
    }
    const auto& io = (*copy)->rows().io();
    const row_codec codec(columns_);
    std::vector<sink_cell> row(columns_.size());
    for (const auto& [number, live] : (*copy)->rows().files().files()) {
        // A copy, so that only one file's deletes are in memory.
        auto file = *live;
        if (auto done = io.read_deletes(file); !done) return done;
        const auto first_version = std::hash<std::string>()(file.file->path);
        const auto pass = [&](std::uint32_t position, sink_row cells) {
            if (file.deleted.contains(position)) return result<>();
            for (std::size_t index = 0; index < row.size(); ++index)
                row[index] = normalized(index, cells[index]);
            visit({row, first_version + position});
            return result<>();
        };
        if (auto done = io.scan(*file.file, codec, pass); !done) return done;
    }
    return {};
}

json table_pair::text_of(const scanned_row& row, std::size_t column) const {
    if (!row.texts.empty()) {
        const auto text = row.texts[cells_[column].position];
        return text.data == nullptr ? json() : json(sdk::view(text));
    }
    const auto& type = columns_[column];
    const auto cell = row.cells[column];
    if (cell.is != cell_state::text) return {};
    return type.children.empty() ? cell_text(type, cell.text()) : nested_text(type, cell.text());
}

}  // namespace weir::connectors::iceberg::verify
