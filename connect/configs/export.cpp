#include "connect/configs/export.hpp"

#include <fmt/format.h>

#include "config/toml_text.hpp"
#include "connect/configs/secret_variables.hpp"

namespace weir::connect::configs {
namespace {

class exporter {
  public:
    explicit exporter(const connector_loader& loader) : loader_(loader) {}

    void add_file_table(const config::document_entry& table) {
        using enum pipeline::component_kind;
        for (const auto kind : {source, sink, transform}) {
            if (table.key != table_of(kind)) continue;
            for (const auto& each : table.value.entries)
                add_component(kind, each.key, each.value);
            return;
        }
        if (table.key != "test") return add_table(table.key, table.value);
        for (const auto& each : table.value.items)
            text_.append("\n[[test]]\n").append(config::toml_lines(each));
    }

    void add_connector(const exported_connector& connector) {
        const auto name = config::toml_key(connector.name);
        if (names_.contains(connector.name))
            return comment(export_note, name + " is in the file, so its REST version is left out");
        auto source = loader_.translated(connector.config);
        if (source.errors.empty())
            return add_component(source.kind, connector.name, std::move(source.table));
        // The reason may quote a secret. The connector's status has it without.
        comment(export_error, fmt::format("{} is left out, because this node rejects its key {}",
                                          name, config::toml_key(source.errors.front().key)));
    }

    std::string text() const { return comments_ + "# Written by `weir export`.\n" + text_; }

  private:
    void comment(std::string_view kind, const std::string& text) {
        comments_.append(kind).append(text).append("\n");
    }

    void add_component(pipeline::component_kind kind, const std::string& name,
                       config::document_value table) {
        names_.insert(name);
        add_table(fmt::format("{}.{}", table_of(kind), config::toml_key(name)), std::move(table));
    }

    void add_table(const std::string& header, config::document_value table) {
        auto note = secrets_.notes().size();
        secrets_.replace(header, table);
        for (; note < secrets_.notes().size(); ++note)
            comment(export_note, secrets_.notes()[note]);
        text_ += fmt::format("\n[{}]\n{}", header, config::toml_lines(table));
    }

    const connector_loader& loader_;
    std::string comments_;
    std::string text_;
    std::set<std::string> names_;
    secret_variables secrets_{loader_.options().connectors};
};

}  // namespace

std::string export_pipeline(const connector_loader& loader,
                            const std::vector<exported_connector>& connectors) {
    exporter out(loader);
    for (const auto& each : loader.file().entries)
        out.add_file_table(each);
    for (const auto& each : connectors)
        out.add_connector(each);
    return out.text();
}

}  // namespace weir::connect::configs
