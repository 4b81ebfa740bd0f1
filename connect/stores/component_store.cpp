#include "connect/stores/component_store.hpp"

#include <fmt/format.h>

#include <charconv>
#include <fstream>
#include <iterator>
#include <system_error>

#include "base/format_version.hpp"
#include "connect/data/value.hpp"
#include "connect/stores/bounded_json.hpp"
#include "connect/stores/private_file.hpp"
#include "connect/stores/shared_call.hpp"

namespace weir::connect::stores {
namespace {

using json = base::json::value;
// Files without one are of the first version.
constexpr std::string_view version_key = "version";
constexpr std::int64_t format_version = 1;
constexpr json_bounds component_bounds = {.bytes_max = std::size_t{256} << 20, .depth_max = 8};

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
    out.offsets_group = from["offsets_group"].string();
    out.was = from["was"].string();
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

// The line of each component in the file, by key.
using component_lines = std::map<std::string, std::string>;

std::string line_of(const std::string& key, const seen_component& of) {
    const auto settings = parse_json(of.settings, component_bounds);
    auto entry = json::object({{"kind", std::string(table_of(of.kind))},
                               {"type", of.type},
                               {"data_dir", of.data_dir},
                               {"file", of.file},
                               {"began_earlier", of.began_earlier},
                               {"settings", settings.is_array() ? settings : json::array()}});
    if (!of.group.empty()) entry.set("group", of.group);
    if (!of.offsets_group.empty()) entry.set("offsets_group", of.offsets_group);
    if (!of.was.empty()) entry.set("was", of.was);
    return json(key).dump() + ": " + entry.dump();
}

// Adds the lines that are missing in `lines`.
std::string file_text(const seen_components& all, component_lines& lines) {
    auto out = fmt::format("{{\n \"{}\": {}", version_key, format_version);
    for (const auto& [key, component] : all) {
        auto& line = lines[key];
        if (line.empty()) line = line_of(key, component);
        out.append(",\n ").append(line);
    }
    out += "\n}\n";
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
    return {of.was.empty() ? name : of.was, of.data_dir, std::move(out)};
}

seen_component seen_of(const pipeline::component& what) {
    return {.kind = what.kind,
            .type = what.type,
            .settings = to_text(what.settings),
            .data_dir = what.settings.with_abi(
                [](const weir_settings& abi) { return std::string(data::view(abi.data_dir)); }),
            .file = what.file,
            .was = what.was};
}

std::string write_components(const seen_components& all) {
    component_lines lines;
    return file_text(all, lines);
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

struct component_store::state {
    std::filesystem::path file;
    shared_call writes;
    std::mutex mutex;
    seen_components all;
    component_lines lines;  // of the components that have not changed since the last write
    std::string write_error;

    // Null removes the component.
    std::expected<void, std::string> change(const std::string& key, seen_component* component) {
        std::unique_lock lock(mutex);
        lines.erase(key);
        all.erase(key);
        if (component != nullptr) all.insert_or_assign(key, std::move(*component));
        lock.unlock();
        writes.run([this] {
            write();
            return true;
        });
        lock.lock();
        if (write_error.empty()) return {};
        return std::unexpected(write_error);
    }

    void write() {
        std::unique_lock lock(mutex);
        const auto text = file_text(all, lines);
        lock.unlock();
        auto error = replace_private_file(file, text);
        lock.lock();
        write_error = std::move(error);
    }
};

std::expected<component_store, std::string> component_store::open(
    const std::filesystem::path& directory) {
    const auto path = directory / "components.json";
    component_store made;
    made.state_ = std::make_shared<state>();
    made.state_->file = path;
    std::error_code error;
    if (!std::filesystem::exists(path, error)) return made;
    std::ifstream file(path, std::ios::binary);
    const std::string text{std::istreambuf_iterator<char>(file), std::istreambuf_iterator<char>()};
    auto all = read_components(text, path.string());
    if (!all) return std::unexpected(all.error());
    made.state_->all = std::move(*all);
    return made;
}

seen_components component_store::all() const {
    const std::lock_guard lock(state_->mutex);
    return state_->all;
}

std::optional<seen_component> component_store::find(const std::string& key) const {
    const std::lock_guard lock(state_->mutex);
    const auto found = state_->all.find(key);
    if (found == state_->all.end()) return std::nullopt;
    return found->second;
}

std::expected<void, std::string> component_store::put(const std::string& key, seen_component what) {
    return state_->change(key, &what);
}

std::expected<void, std::string> component_store::remove(const std::string& key) {
    return state_->change(key, nullptr);
}

}  // namespace weir::connect::stores
