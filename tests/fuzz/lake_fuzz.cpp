// Fuzzes what the lake's code reads: lists of columns, values in every encoding, and AWS's texts.
#include <algorithm>

#include "connect/files/s3/aws_text.hpp"
#include "connect/files/table/shredder.hpp"
#include "tests/fuzz/target.hpp"

namespace weir::fuzz {
namespace {

namespace data = connect::data;
namespace files = connect::files;

constexpr std::string_view encodings = "?bilgsynNjdpqrPQRzvxBYmDMJ";

void try_value(const std::string& columns, const std::string& text, std::uint8_t choice) {
    const auto list = files::parse_columns(columns, {});
    if (!list) return;
    const files::value_source from = {
        .is = static_cast<data::encoding>(encodings[choice / 4 % encodings.size()]),
        .scale = 2,
        .is_exact = (choice & 1) != 0};
    const auto value = data::make_text((choice & 2) != 0 ? WEIR_JSON : WEIR_STRING, text);
    for (const auto& each : *list) {
        require(files::parse_type(files::type_name(each.is), {})->kind == each.is.kind);
        require(files::widened(each.is, each.is) == each.is);
        files::column_batch batch{.leaves = {{}}};
        const auto fit =
            files::shredder().append(files::plan_column(each.is, from, 0), value, batch);
        if (fit == files::value_fit::invalid || each.is.kind == files::column_kind::list) continue;
        require((batch.leaves[0].levels == "\1") != batch.leaves[0].values.empty());
    }
}

void try_aws_text(const std::string& text) {
    files::s3::profile keys;
    (void)files::s3::read_section(text, "default", keys);
    const auto said = files::s3::error_text({.status = 400, .body = text});
    require(std::ranges::count(said, '\n') == 0);
}

base::bytes seed(std::uint8_t choice, std::string_view text) {
    constexpr std::string_view columns =
        "a bool, b int, c bigint, d real, e numeric(30,2), \"f\" date, g timestamp(3) with time "
        "zone, h text, i jsonb, j bytea, k numeric(5)[]";
    return output()
        .put(choice)
        .put_piece(base::as_bytes(columns))
        .put_piece(base::as_bytes(text))
        .take();
}

}  // namespace

std::vector<base::bytes> seeds() {
    return {seed(2, "-12.5e3"),
            seed(0, "2026-01-31T10:00:00.123456789+05:30"),
            seed(1, "[0:1]={{1,NULL},{\"2\",3}}"),
            seed(28, "C7c="),
            seed(62, "9223372036825200000"),
            seed(72, "P1Y2M3DT4H5M6.5S"),
            seed(0, "[default]\na = b ; c\ns3 =\n  d = e\n<Code>A&amp;B</Code>")};
}

}  // namespace weir::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    weir::fuzz::input in(data, size);
    const auto choice = in.take_uint8();
    const std::string columns(weir::base::as_text(in.take_piece()));
    const std::string text(weir::base::as_text(in.take_piece()));
    weir::fuzz::try_value(columns, text, choice);
    weir::fuzz::try_aws_text(text);
    return 0;
}
