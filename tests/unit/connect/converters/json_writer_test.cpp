// Goal: json_writer writes the same bytes with and without its schema cache (keeps_names).
// Method: seeded random structs, several of each schema, in batches.
#include "connect/converters/json_writer.hpp"

#include <gtest/gtest.h>

#include "base/prng.hpp"
#include "connect/data/schema.hpp"

namespace weir::connect::converters {
namespace {

class struct_maker {
  public:
    explicit struct_maker(std::uint64_t seed) : random_(seed) {}

    const data::schema* schema(int depth = 0) {
        data::schema_parts parts{.type = WEIR_STRUCT, .optional = true};
        for (auto count = random_.below(12); count > 0; --count) {
            const auto name = memory_.copy(text() + std::to_string(count));
            const bool nests = depth < 2 && random_.below(5) == 0;
            parts.fields.push_back({data::text_of(name), nests ? schema(depth + 1) : scalar()});
        }
        return store_.keep(parts);
    }

    // A struct may be the previous one of its schema, as `source` is in a snapshot.
    data::value value(const data::schema* of) {
        if (random_.below(of->optional != 0 ? 6 : 60) == 0) return data::make_null(of);
        if (of->type == WEIR_STRING) return data::make_string(memory_.copy(text()), of);
        if (of->type != WEIR_STRUCT)
            return data::make_integer(static_cast<weir_kind>(of->type), integer(), of);
        auto& last = structs_[of];
        if (last.kind == WEIR_STRUCT && random_.below(2) == 0) return last;
        const auto fields = memory_.take_array<data::value>(of->field_count);
        for (std::size_t index = 0; index < fields.size(); ++index)
            fields[index] = value(of->fields[index].schema);
        return last = data::make_struct(fields, of);
    }

  private:
    const data::schema* scalar() {
        constexpr std::array kinds = {WEIR_STRING, WEIR_STRING, WEIR_INT16,
                                      WEIR_INT32,  WEIR_INT64,  WEIR_BOOLEAN};
        const auto kind = kinds[random_.below(kinds.size())];
        const auto initial = data::make_integer(WEIR_INT64, 7);
        const bool has_initial = kind == WEIR_INT64 && random_.below(2) == 0;
        return store_.keep({.type = kind,
                            .optional = random_.below(4) > 0,
                            .initial = has_initial ? &initial : nullptr});
    }
    std::int64_t integer() {
        constexpr std::array<std::int64_t, 5> numbers = {0, 1, -1, INT64_MIN, INT64_MAX};
        if (random_.below(2) == 0) return numbers[random_.below(numbers.size())];
        return static_cast<std::int64_t>(random_.next() >> random_.below(64));
    }
    std::string text() {
        std::string out(random_.below(random_.below(4) == 0 ? 70 : 19), 'x');
        if (!out.empty() && random_.below(3) == 0)
            out[random_.below(out.size())] = "\"\\\n\x01\xc3"[random_.below(5)];
        return out;
    }

    base::prng random_;
    data::arena memory_;
    data::schema_store store_;
    std::unordered_map<const data::schema*, data::value> structs_;
};

std::string text_or_error(json_writer& writer, const data::value& of) {
    writer.clear();
    const auto written = writer.write(of.schema, of);
    return written ? std::string(writer.view()) : written.error();
}

TEST(json_writer, known_schemas_give_the_bytes_of_the_general_path) {
    constexpr std::array<std::optional<bool>, 3> defaults = {std::nullopt, true, false};
    for (std::uint64_t seed = 0; seed < 500; ++seed) {
        struct_maker maker(seed);
        const auto replaces = defaults[seed % defaults.size()];
        json_writer general({.replace_null_with_default = replaces});
        json_writer keeping({.replace_null_with_default = replaces, .keeps_names = true});
        const std::array schemas = {maker.schema(), maker.schema()};
        for (std::size_t count = 0; count < 40; ++count) {
            if (count % 15 == 0) keeping.start_batch();
            const auto value = maker.value(schemas[count / 4 % 2]);
            ASSERT_EQ(text_or_error(keeping, value), text_or_error(general, value)) << seed;
        }
    }
}

}  // namespace
}  // namespace weir::connect::converters
