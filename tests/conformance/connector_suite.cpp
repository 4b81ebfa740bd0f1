#include "tests/conformance/connector_suite.hpp"

#include <dlfcn.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <set>

#include "tests/conformance/suite_parts.hpp"

namespace weir::conformance {

using connect::plugin::component_setting;
using connect::plugin::component_settings;

noting_host::noting_host()
    : table_{sizeof(weir_host), WEIR_ABI_VERSION, nullptr,
             [](void*, std::uint32_t level, weir_text line) {
                 EXPECT_LE(level, std::uint32_t{WEIR_LOG_ERROR}) << "invalid log level";
                 EXPECT_FALSE(sdk::view(line).empty()) << "a log message must not be empty";
             },
             [](void*, const weir_metric* sample) {
                 EXPECT_GE(sample->size, sizeof(weir_metric)) << "weir_metric.size is too small";
                 EXPECT_FALSE(sdk::view(sample->name).empty()) << "a metric must have a name";
                 EXPECT_FALSE(sdk::view(sample->help).empty()) << "a metric must have help text";
                 EXPECT_TRUE(std::isfinite(sample->value))
                     << sdk::view(sample->name) << " must have a finite value";
             }} {}

void append_value(std::string& out, const weir_value& value, int depth) {
    ASSERT_LT(depth, 100) << "values must be nested fewer than 100 levels deep";
    out += std::to_string(value.kind) + ':';
    switch (value.kind) {
        case WEIR_NULL:
            break;
        case WEIR_STRING:
        case WEIR_BYTES:
        case WEIR_DECIMAL:
        case WEIR_JSON:
            ASSERT_TRUE(value.of.data != nullptr || value.count == 0)
                << "a non-empty value must have data";
            out.append(value.of.data, value.count);
            break;
        case WEIR_FLOAT32:
        case WEIR_FLOAT64:
            out += std::to_string(value.of.real);
            break;
        case WEIR_STRUCT:
            ASSERT_NE(value.schema, nullptr) << "a WEIR_STRUCT value must have a schema";
            ASSERT_EQ(value.schema->type, WEIR_STRUCT) << "a struct must have a struct schema";
            ASSERT_EQ(value.schema->field_count, value.count)
                << "a struct must have as many fields as its schema";
            [[fallthrough]];
        case WEIR_ARRAY:
        case WEIR_MAP:
            for (std::uint32_t index = 0; index < (value.kind == WEIR_MAP ? 2 : 1) * value.count;
                 ++index) {
                if (value.kind == WEIR_STRUCT) out += sdk::view(value.schema->fields[index].name);
                append_value(out, value.of.items[index], depth + 1);
            }
            break;
        default:
            ASSERT_LE(value.kind, WEIR_JSON) << "a value has an unknown kind";
            out += std::to_string(value.of.integer);
    }
    out += '\n';
}

const weir_connector* find_connector(const subject& of) {
    // It stays loaded: its tables live as long as the program.
    void* library = ::dlopen(of.plugin.c_str(), RTLD_NOW | RTLD_LOCAL);
    if (library == nullptr) {
        ADD_FAILURE() << "cannot load the plugin: " << ::dlerror();
        return nullptr;
    }
    const auto entry =
        reinterpret_cast<weir_plugin_entry_function>(::dlsym(library, WEIR_PLUGIN_ENTRY));
    if (entry == nullptr) {
        ADD_FAILURE() << of.plugin << " does not export " << WEIR_PLUGIN_ENTRY;
        return nullptr;
    }
    EXPECT_EQ(entry(0), nullptr) << "the entry function must return null for ABI version 0";
    const auto* plugin = entry(WEIR_ABI_VERSION);
    if (plugin == nullptr) {
        ADD_FAILURE() << of.plugin << " does not support ABI version " << WEIR_ABI_VERSION;
        return nullptr;
    }
    EXPECT_GE(plugin->size, sizeof(weir_plugin)) << "weir_plugin.size is too small";
    EXPECT_LE(plugin->abi_version, std::uint32_t{WEIR_ABI_VERSION})
        << "the plugin's ABI version is newer than that of this program";
    EXPECT_FALSE(sdk::view(plugin->name).empty()) << "the plugin must have a name";
    for (std::uint32_t index = 0; index < plugin->connector_count; ++index) {
        const auto& each = *plugin->connectors[index];
        EXPECT_NE(each.source == nullptr, each.sink == nullptr)
            << "a connector must set exactly one of source and sink";
        const bool is_role = (each.source != nullptr) == (of.as == role::source);
        if (sdk::view(each.type) == of.type && is_role) return &each;
    }
    ADD_FAILURE() << of.plugin
                  << " has no connector of the requested kind (source or sink) with the type "
                  << of.type;
    return nullptr;
}

void check_options(const weir_connector& connector) {
    EXPECT_GE(connector.size, offsetof(weir_connector, traits))
        << "weir_connector.size is too small";
    EXPECT_FALSE(sdk::view(connector.version).empty()) << "the connector must have a version";
    EXPECT_FALSE(sdk::view(connector.text).empty()) << "the connector must have a description";
    std::set<std::string_view> seen;
    for (std::uint32_t index = 0; index < connector.option_count; ++index) {
        const auto& option = *connector.options[index];
        const auto name = sdk::view(option.name);
        SCOPED_TRACE("option " + std::string(name));
        EXPECT_GE(option.size, sizeof(weir_option)) << "weir_option.size is too small";
        EXPECT_TRUE(seen.insert(name).second) << "option names must be unique";
        const auto is_of_name = [](char letter) {
            return (letter >= 'a' && letter <= 'z') || (letter >= '0' && letter <= '9') ||
                   letter == '_' || letter == '.' || letter == '-';
        };
        EXPECT_TRUE(!name.empty() && std::ranges::all_of(name, is_of_name))
            << "an option's name must consist of a-z, 0-9, '_', '.' and '-'";
        EXPECT_TRUE(sdk::view(option.text).ends_with('.'))
            << "an option's text must be a sentence that ends with a period";
        EXPECT_LE(option.type, std::uint32_t{WEIR_OPTION_MAP}) << "unknown option type";
        const bool has_default = option.initial.data != nullptr;
        EXPECT_FALSE(has_default && (option.flags & WEIR_OPTION_REQUIRED) != 0)
            << "a required option must not have a default";
        if (has_default) {
            EXPECT_TRUE(typed(option, sdk::view(option.initial)).has_value())
                << "an option's default must be valid for its type";
        }
    }
    for (const auto name : seen) {
        for (const auto other : seen)
            EXPECT_FALSE(other.starts_with(std::string(name) + '.'))
                << name << " must not be both an option and a prefix of other options";
    }
}

namespace {

// Creates a task; whatever comes of it, it is said clearly and nothing is left behind.
ended try_create(const weir_connector& connector, const component_settings& settings) {
    const noting_host host;
    return settings.with_abi([&](const weir_settings& given) {
        void* task = nullptr;
        weir_sink_wish wish = {};
        wish.size = sizeof wish;
        const auto got = end_of([&](weir_error* error) {
            return connector.source != nullptr
                       ? connector.source->create(host.table(), &given, nullptr, 0, &task, error)
                       : connector.sink->create(host.table(), &given, &task, &wish, error);
        });
        EXPECT_EQ(got.status == WEIR_OK, task != nullptr)
            << "create() must return a task if and only if it succeeds: " << got.reason;
        if (got.status != WEIR_OK) {
            EXPECT_FALSE(got.reason.empty()) << "create() must give a reason when it fails";
        } else if (connector.source != nullptr) {
            connector.source->destroy(task);
        } else {
            connector.sink->destroy(task);
        }
        return got;
    });
}

void try_check(const weir_connector& connector, const component_settings& settings) {
    const auto check =
        connector.source != nullptr ? connector.source->check : connector.sink->check;
    if (check == nullptr) return;
    settings.with_abi([&](const weir_settings& given) {
        check(
            &given, 0,
            [](void*, weir_text, weir_text reason) {
                EXPECT_FALSE(sdk::view(reason).empty())
                    << "check() must give a reason for each problem";
            },
            nullptr);
        return 0;
    });
}

component_setting garbage(const weir_option& option, int kind) {
    static const std::string texts[] = {"", "{{{", std::string("\xff\0/../\n", 7),
                                        std::string(5000, '(')};
    static constexpr std::int64_t integers[] = {-1, INT64_MIN, INT64_MAX, 0};
    static constexpr double reals[] = {-1, NAN, INFINITY, 1e300};
    component_setting out;
    out.name = sdk::view(option.name);
    out.type = static_cast<weir_option_type>(option.type);
    out.text = texts[kind];
    out.integer = option.type == WEIR_OPTION_BOOLEAN ? kind % 2 : integers[kind];
    out.real = reals[kind];
    const bool several = option.type == WEIR_OPTION_LIST || option.type == WEIR_OPTION_MAP;
    if (several) out.items = {texts[kind], texts[(kind + 1) % 4]};
    return out;
}

}  // namespace

void check_bad_settings(const subject& of, const weir_connector& connector) {
    const auto good = settings_of(connector, of.settings, of.data_dir);
    for (std::uint32_t index = 0; index < connector.option_count; ++index) {
        const auto& option = *connector.options[index];
        SCOPED_TRACE("option " + std::string(sdk::view(option.name)));
        auto rest = good.all();
        std::erase_if(rest, [&](const auto& each) { return each.name == sdk::view(option.name); });
        const component_settings without("conformance", of.data_dir, rest);
        try_check(connector, without);
        const auto got = try_create(connector, without);
        if ((option.flags & WEIR_OPTION_REQUIRED) != 0) {
            EXPECT_NE(got.status, WEIR_OK)
                << "create() must fail when a required option is missing";
        }
        for (int kind = 0; kind < 4; ++kind) {
            SCOPED_TRACE("invalid test value " + std::to_string(kind));
            auto with = rest;
            with.push_back(garbage(option, kind));
            const component_settings bad("conformance", of.data_dir, with);
            try_check(connector, bad);
            (void)try_create(connector, bad);
        }
    }
    (void)try_create(connector, component_settings("conformance", of.data_dir, {}));
    EXPECT_EQ(try_create(connector, good).status, WEIR_OK)
        << "create() must succeed with the given settings";
}

void check_connector(const subject& of) {
    SCOPED_TRACE("connector " + of.type);
    const auto* connector = find_connector(of);
    if (connector == nullptr) return;
    check_options(*connector);
    check_bad_settings(of, *connector);
    if (of.as == role::source)
        check_source(of, *connector);
    else
        check_sink(of, *connector);
}

}  // namespace weir::conformance
