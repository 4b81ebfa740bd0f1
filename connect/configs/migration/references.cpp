#include "connect/configs/migration/references.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text/ascii.hpp"
#include "connect/configs/connector_classes.hpp"
#include "connect/configs/masking.hpp"
#include "connect/configs/secret_variables.hpp"

namespace weir::connect::migration {
namespace {

constexpr std::size_t references_max = 200;

// `inside` is the text between ${ and }. Returns its replacement.
std::string rewritten_reference(std::string_view inside, const flat_config& worker) {
    const auto colon = inside.find(':');
    const auto provider = inside.substr(0, colon);
    const bool is_shell = colon == inside.npos || inside.substr(colon).starts_with(":-");
    if (is_shell && provider == base::upper(provider) && provider != base::lower(provider))
        return fmt::format("env:{}", inside);
    if (colon == inside.npos) return std::string(inside);
    std::string rest(inside.substr(colon + 1));
    auto kind = configs::trimmed_value(worker, fmt::format("config.providers.{}.class", provider));
    if (kind.empty()) kind = provider;
    if (configs::matches_any("env|*.EnvVarConfigProvider", kind)) return "env:" + rest;
    if (configs::matches_any("file|*.FileConfigProvider", kind)) return "file:" + rest;
    if (configs::matches_any("dir|directory|*.DirectoryConfigProvider", kind) && rest.contains(':'))
        return "file:" + rest.replace(rest.find(':'), 1, "/");
    return "env:" + configs::variable_for(inside);
}

// Whether a router's regular expression has a group of this name.
bool names_group(const section& of, const std::string& name) {
    for (const auto& [key, text] : of.given) {
        if (key.ends_with("regex") && text.contains("?<" + name + ">")) return true;
    }
    return false;
}

// An address with a reference of another provider is masked too, but only because it does not
// parse.
bool is_wholly_secret(std::string_view key, std::string text) {
    if (configs::mask_secrets({key, text}) != configs::secret_mask) return false;
    for (auto at = text.find("${"); at != text.npos; at = text.find("${", at)) {
        const auto size = std::min(text.find('}', at), text.size() - 1) + 1 - at;
        text.replace(at, size, size, '0');
    }
    return configs::mask_secrets({key, text}) == configs::secret_mask;
}

}  // namespace

void rewrite_references(section& of, const flat_config& worker) {
    std::size_t count = 0;
    for (auto& [key, text] : of.given) {
        // Within a password, ${ is more likely a part of it, which must not be printed.
        const bool is_password = is_wholly_secret(key, text);
        const bool is_whole = text.starts_with("${") && text.find('}') + 1 == text.size();
        const bool is_literal = key == "name" || (is_password && !is_whole);
        for (auto at = text.find("${"); at != text.npos; at = text.find("${", at)) {
            const auto end = text.find('}', at);
            if (end == text.npos) break;
            if (++count > references_max) {
                of.comment(error_label, key, "a configuration may have up to 200 references");
                text.clear();
                break;
            }
            const auto inside = text.substr(at + 2, end - at - 2);
            auto replacement = "${" + rewritten_reference(inside, worker);
            const bool is_group = key.ends_with("replacement") && names_group(of, inside);
            if (is_group && replacement.contains(':')) replacement = "$${" + inside;
            if (is_literal || (at > 0 && text[at - 1] == '$')) replacement = "${" + inside;
            if (replacement.starts_with("${env:WEIR_") && !inside.contains("WEIR_"))
                of.comment(note_label, key,
                           "Weir lacks this config provider, so it uses a variable");
            text.replace(at, end - at, replacement);
            at += replacement.size();
        }
    }
}

}  // namespace weir::connect::migration
