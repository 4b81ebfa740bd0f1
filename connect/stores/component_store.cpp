#include "connect/stores/component_store.hpp"

#include <fmt/format.h>

#include <charconv>
#include <fstream>
#include <iterator>
#include <system_error>

#include "base/format_version.hpp"
#include "connect/data/value.hpp"
#include "connect/stores/bounded_json.hpp"

namespace weir::connect::stores {
namespace {

using json = base::json::value;
// Files without one are of the first version.
constexpr std::string_view version_key = "version";
constexpr std::int64_t format_version = 1;
constexpr json_bounds component_bounds = {.bytes_max = std::size_t{16} << 20, .depth_max = 8};

json json_of(const plugin::component_setting& from) {
    auto out = json::object({{"name", from.name},
                             {"type", static_cast<int>(from.type)},
                             {"written", from.written},
                             {"secret", from.secret}});
    if (from.secret) return out;
    out.set("integer", from.integer);
    out.set("real", json::of_real(from.real));
    out.set("text", from.text);
    out.set("items", json::array_of(from.items));
    return out;
}

std::optional<plugin::component_setting> setting_of(const json& from,
                                                    const resolve_function& resolve) {
    plugin::component_setting out;
    out.name = from["name"].string();
    const auto type = from["type"].integer().value_or(0);
    if (out.name.empty() || type < 0 || type > WEIR_OPTION_MAP) return std::nullopt;
    out.type = static_cast<weir_option_type>(type);
    out.written = from["written"].string();
    out.secret = from["secret"].is_true();
    if (out.secret) {
        const bool literal = !out.written.contains("${");
        std::optional<std::string> value;
        if (literal) value = out.written;
        if (!literal && resolve) value = resolve(out.written);
        if (!value) return std::nullopt;
        out.text = std::move(*value);
        (void)std::from_chars(out.text.data(), out.text.data() + out.text.size(), out.integer);
        return out;
    }
    out.integer = from["integer"].integer().value_or(0);
    out.real = from["real"].real().value_or(0);
    out.text = from["text"].string();
    for (const auto& each : from["items"].items()) {
        if (each.is_string()) out.items.emplace_back(each.string());
    }
    return out;
}

std::optional<seen_component> component_of(const json& from) {
    seen_component out;
    const auto kind = from["kind"].string();
    if (kind != "source" && kind != "sink" && kind != "transform") return std::nullopt;
    out.kind = kind == "source" ? pipeline::component_kind::source : pipeline::component_kind::sink;
    if (kind == "transform") out.kind = pipeline::component_kind::transform;
    out.group = from["group"].string();
    out.type = from["type"].string();
    out.data_dir = from["data_dir"].string();
    out.file = from["file"].string();
    // Earlier releases did not write this member.
    const auto* earlier = from.find("began_earlier");
    out.began_earlier = kind == "sink" && (earlier == nullptr || earlier->is_true());
    const auto& settings = from["settings"];
    if (!settings.is_array()) return std::nullopt;
    out.settings = settings.dump();
    return out;
}

}  // namespace

std::string component_key(pipeline::component_kind kind, std::string_view name) {
    return fmt::format("{}.{}", pipeline::table_of(kind), name);
}

std::string to_text(const plugin::component_settings& settings) {
    auto out = json::array();
    for (const auto& each : settings.all())
        out.push_back(json_of(each));
    return out.dump();
}

plugin::component_settings from_text(const seen_component& of, const std::string& name,
                                     const resolve_function& resolve) {
    std::vector<plugin::component_setting> out;
    const auto parsed = parse_json(of.settings, component_bounds);
    for (const auto& each : parsed.items()) {
        if (auto setting = setting_of(each, resolve)) out.push_back(std::move(*setting));
    }
    return {name, of.data_dir, std::move(out)};
}

seen_component seen_of(const pipeline::component& what) {
    return {.kind = what.kind,
            .type = what.type,
            .settings = to_text(what.settings),
            .data_dir = what.settings.with_abi(
                [](const weir_settings& abi) { return std::string(data::view(abi.data_dir)); }),
            .file = what.file};
}

std::string write_components(const seen_components& all) {
    auto out = json::object();
    out.set(version_key, format_version);
    for (const auto& [key, of] : all) {
        const auto settings = parse_json(of.settings, component_bounds);
        auto entry = json::object({{"kind", std::string(table_of(of.kind))},
                                   {"type", of.type},
                                   {"data_dir", of.data_dir},
                                   {"file", of.file},
                                   {"began_earlier", of.began_earlier},
                                   {"settings", settings.is_array() ? settings : json::array()}});
        if (!of.group.empty()) entry.set("group", of.group);
        out.set(key, std::move(entry));
    }
    return out.dump({.indent = 1}) + "\n";
}

std::expected<seen_components, std::string> read_components(std::string_view text,
                                                            const std::string& file) {
    const auto damaged = [&file] {
        return std::unexpected(
            fmt::format("{}: cannot be read; if you remove the file, all connectors repeat their "
                        "first-time setup",
                        file));
    };
    const auto parsed = parse_json(text, component_bounds);
    if (!parsed.is_object()) return damaged();
    if (const auto* version = parsed.find(version_key)) {
        const auto found = version->integer().value_or(0);
        if (found < 1) return damaged();
        if (found > format_version) {
            return std::unexpected(base::unknown_format(file, found, format_version));
        }
    }
    seen_components out;
    for (const auto& [key, of] : parsed.members()) {
        if (key == version_key) continue;
        auto component = component_of(of);
        if (!component) return damaged();
        out.insert_or_assign(key, std::move(*component));
    }
    return out;
}

std::expected<component_store, std::string> component_store::open(
    const std::filesystem::path& directory) {
    component_store made(directory / "components.json");
    std::error_code error;
    if (!std::filesystem::exists(made.file_, error)) return made;
    std::ifstream file(made.file_, std::ios::binary);
    const std::string text{std::istreambuf_iterator<char>(file), std::istreambuf_iterator<char>()};
    auto all = read_components(text, made.file_.string());
    if (!all) return std::unexpected(all.error());
    made.all_ = std::move(*all);
    return made;
}

std::expected<void, std::string> component_store::save() const {
    std::error_code error;
    std::filesystem::create_directories(file_.parent_path(), error);
    const auto part = std::filesystem::path(file_.string() + ".part");
    {
        std::ofstream file(part, std::ios::binary | std::ios::trunc);
        std::filesystem::permissions(
            part, std::filesystem::perms::owner_read | std::filesystem::perms::owner_write, error);
        file << write_components(all_);
        file.flush();
        if (!file) return std::unexpected(fmt::format("{}: cannot be written", part.string()));
    }
    std::filesystem::rename(part, file_, error);
    if (!error) return {};
    return std::unexpected(fmt::format("{}: {}", file_.string(), error.message()));
}

std::expected<void, std::string> component_store::put(const std::string& key, seen_component what) {
    all_.insert_or_assign(key, std::move(what));
    return save();
}

std::expected<void, std::string> component_store::remove(const std::string& key) {
    all_.erase(key);
    return save();
}

}  // namespace weir::connect::stores
