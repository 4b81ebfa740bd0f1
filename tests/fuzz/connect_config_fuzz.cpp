// A connector configuration from REST becomes a table or problems, and what a reference resolves to
// appears in neither. Input: lines of KEY=VALUE. The same text is also imported, as connectors and
// as their worker, which must print valid TOML.
#include <array>
#include <set>

#include "base/text/lists.hpp"
#include "connect/configs/connector_classes.hpp"
#include "connect/configs/migration/import.hpp"
#include "connect/configs/migration/worker_file.hpp"
#include "tests/fuzz/target.hpp"
#include "transforms/smt/chain.hpp"

// Of the sample plugin (tests/unit/connect/plugin/plugins).
extern "C" const weir_plugin* weir_plugin_entry(uint32_t host_abi_version);

namespace weir::fuzz {
namespace {

using namespace connect;

constexpr std::string_view secret = "\x01planted\x02secret";

// The sample's connectors stand in for the connector of each class.
const plugin::catalogue& connectors() {
    static std::array<weir_connector, 100> tables;
    static const auto made = [] {
        plugin::catalogue out;
        const auto* sample = weir_plugin_entry(WEIR_ABI_VERSION);
        std::size_t count = 0;
        for (const auto* each : configs::connector_classes()) {
            for (const auto* connector : std::span(sample->connectors, sample->connector_count)) {
                auto& table = tables.at(count++) = *connector;
                table.type = {each->type.data(), each->type.size()};
                out.add(&table);
            }
        }
        return out;
    }();
    return made;
}

void try_config(const configs::flat_config& given) {
    const pipeline::reading_options options{.connectors = connectors(),
                                            .transforms = transforms::smt::make_chain,
                                            .steps = transforms::smt::describe_steps};
    const config::substitution_sources sources{
        .environment = [](const std::string&) { return std::optional(std::string(secret)); }};
    const auto made = configs::translate(given, {options, {}, sources});
    require(!config::written_form(made.table).contains("planted"));
    for (const auto* problems : {&made.errors, &made.warnings}) {
        for (const auto& each : *problems)
            require(!each.reason.empty() && !each.text().contains(secret));
    }
    if (made.class_name.empty()) return require(!made.errors.empty());
    std::set<std::string> names;
    const auto plugin = configs::find_plugin(made.class_name, given, options);
    for (const auto& each : configs::connector_keys(plugin.value(), given, options))
        require(names.insert(each.name).second);
    pipeline::reading read;
    pipeline::read_component(made.kind, {"c", "REST", made.table}, {options, "data", read, {}});
    for (const auto& each : read.errors)
        (void)made.key_of(each.key.substr(each.key.find(".c.") + 3));
}

void try_import(std::string_view text) {
    migration::import_request request;
    if (!migration::read_saved({"file", text}, request.connectors).empty()) return;
    (void)migration::read_worker(text, request.worker);
    pipeline::reading_options options{.connectors = connectors(),
                                      .transforms = transforms::smt::make_chain,
                                      .steps = transforms::smt::describe_steps};
    options.external.environment = [](const std::string&) { return std::optional<std::string>(); };
    const auto made = migration::import_pipeline(request, options);
    require(config::read_document(made.text, "import").errors.empty());
}

}  // namespace

std::vector<base::bytes> seeds() {
    std::vector<base::bytes> made;
    for (const auto* each : configs::connector_classes()) {
        auto text = "connector.class=" + std::string(each->name) + "\ntopics=a,b\n";
        for (const auto table : {each->rules, each->family_rules}) {
            for (const auto& rule : table) {
                text.append(rule.key).append("=");
                text.append(rule.initial != nullptr ? rule.initial : "a:${env:X}|{%Y:${key}") +=
                    '\n';
            }
        }
        made.push_back(base::to_bytes(text));
    }
    for (const std::string_view each :
         {"connector.class=file\ntopic.creation.groups=g\ntopic.creation.g.include=a.*,b{1,2}\n"
          "topic.creation.default.partitions=3\nweir.partitions=2\ntasks.max=2",
          "connector.class=http\ntopics.regex=^a\\.(b|c)[0-9]+\nfrom=[\"a\", 1]\ntransforms=t\n"
          "transforms.t.type=ReplaceField$Value\ntransforms.t.blacklist=x\npredicates=p\n"
          "transforms.t.predicate=p\npredicates.p.type=HasHeaderKey\npredicates.p.name=h",
          R"({"a": {"info": {"config": {"connector.class": "file", "topic": "${T}${v:a:b}"}}}})",
          R"([{"name": "a.b", "config": {"connector.class": "FileStreamSink", "topics": 1}}])",
          "connector.class=file\nbootstrap.servers=a:1\nproducer.sasl.mechanism=${dir:a:b}",
          "connector.class=sql\nsql=SELECT 1\nvalue.converter=Json"})
        made.push_back(base::to_bytes(each));
    return made;
}

}  // namespace weir::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace weir;
    const auto bytes = fuzz::input(data, size).take_rest();
    const auto text = base::as_text(bytes);
    if (text.contains("planted")) return 0;
    connect::configs::flat_config given;
    std::set<std::string_view> keys;
    for (const auto line : base::split(text, '\n')) {
        const auto key = line.substr(0, line.find('='));
        if (keys.insert(key).second) given.emplace_back(key, line.substr(line.find('=') + 1));
    }
    fuzz::try_config(given);
    fuzz::try_import(text);
    return 0;
}
