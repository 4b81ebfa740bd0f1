#include "transforms/smt/object_builder.hpp"

#include "transforms/smt/change_event.hpp"
#include "transforms/smt/fields.hpp"

namespace weir::transforms::smt {
namespace {

// Schemas are never freed, and JSON payloads can have a different one in each record.
constexpr std::size_t kept_schema_bytes_max = std::size_t{32} << 20;

void append_word(std::uint64_t word, std::string& out) {
    out.append(reinterpret_cast<const char*>(&word), sizeof word);
}

[[gnu::cold]] data::schema_parts struct_parts(const object_shape& shape, const data::value& first,
                                              std::span<const data::value> added) {
    auto parts = shape.like == nullptr ? data::schema_parts() : basics_of(*shape.like);
    parts.type = WEIR_STRUCT;
    parts.optional = shape.is_optional;
    if (!shape.name.empty()) parts.name = shape.name;
    if (shape.version) parts.version = shape.version;
    for (std::size_t index = 0; index < first.count; ++index)
        parts.fields.push_back(first.schema->fields[index]);
    for (std::size_t index = 0; index < added.size(); index += 2)
        parts.fields.push_back({data::text_of(data::text(added[index])), added[index + 1].schema});
    return parts;
}

}  // namespace

void object_builder::begin(const object_shape& shape) {
    shape_ = shape;
    first_ = data::make_null();
    added_.clear();
}

void object_builder::begin_with(const data::value& object, object_shape shape) {
    shape.is_typed = is_struct(object);
    shape.like = object.schema;
    begin(shape);
    first_ = object;
}

void object_builder::add(std::string_view name, const data::value& value) {
    shape_.is_typed = shape_.is_typed && value.schema != nullptr;
    for (const auto& each : {data::make_string(name), value})
        added_.push_back(each);
}

void object_builder::start_signature(char kind, const data::schema* schema) {
    signature_.assign(1, kind);
    append_word(reinterpret_cast<std::uintptr_t>(schema), signature_);
}

const data::schema* object_builder::known() const {
    const auto found = by_signature_.find(signature_);
    return found == by_signature_.end() ? nullptr : found->second;
}

bool object_builder::has_room() {
    kept_bytes_ += 256 + 3 * signature_.size();
    if (kept_bytes_ <= kept_schema_bytes_max) return true;
    exhausted_.report({"the records have too many distinct schemas; further ones get no schema"});
    return false;
}

outcome object_builder::finish(data::value& into, data::arena& memory) {
    if (!shape_.is_typed) return finish_map(into, memory);
    start_signature(shape_.is_optional ? 'S' : 's', shape_.like);
    append_word(first_.count, signature_);
    append_word(shape_.version ? static_cast<std::uint32_t>(*shape_.version) : UINT64_MAX,
                signature_);
    append_word(shape_.name.size(), signature_);
    signature_.append(shape_.name);
    const auto fields = memory.take_array<data::value>(first_.count + added_.size() / 2);
    auto next = std::ranges::copy(data::items(first_), fields.begin()).out;
    for (std::size_t index = 0; index < added_.size(); index += 2) {
        *next++ = added_[index + 1];
        append_word(reinterpret_cast<std::uintptr_t>(added_[index + 1].schema), signature_);
        append_word(added_[index].count, signature_);
        signature_.append(data::text(added_[index]));
    }
    const auto* schema = known();
    if (schema == nullptr) [[unlikely]] {
        const auto bytes_before = kept_bytes_;
        if (!has_room()) return finish_map(into, memory);
        const auto made = keep_struct(struct_parts(shape_, first_, added_), schemas_);
        if (!made) {
            kept_bytes_ = bytes_before;
            return refusal(made.error());
        }
        schema = by_signature_[signature_] = *made;
    }
    into = data::make_struct(fields, schema);
    return true;
}

outcome object_builder::finish_map(data::value& into, data::arena& memory) const {
    map_change map(first_.count + added_.size() / 2, memory);
    for (std::size_t index = 0; index < first_.count; ++index)
        map.append(data::make_string(name_at(first_, index)), member_at(first_, index));
    for (std::size_t index = 0; index < added_.size(); index += 2) {
        const auto name = data::text(added_[index]);
        if (data::find_field(first_, name) != nullptr)
            return refused({"Cannot create field because of field name duplication ", name});
        map.append(added_[index], added_[index + 1]);
    }
    into = map.done();
    return true;
}

const data::schema* object_builder::array_of(const data::schema* item) {
    if (item == nullptr) return nullptr;
    start_signature('a', item);
    if (const auto* found = known(); found != nullptr || !has_room()) return found;
    return by_signature_[signature_] =
               schemas_.keep({.type = WEIR_ARRAY, .optional = true, .item = item});
}

const data::schema* object_builder::optional_without_default(const data::schema* schema) {
    if (schema == nullptr || (schema->optional != 0 && schema->initial == nullptr)) return schema;
    start_signature('o', schema);
    if (const auto* found = known()) return found;
    auto parts = data::parts_of(*schema);
    parts.optional = true;
    parts.initial = nullptr;
    return by_signature_[signature_] = schemas_.keep(parts);
}

}  // namespace weir::transforms::smt
