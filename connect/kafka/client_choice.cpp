#include "connect/kafka/client_choice.hpp"

#include <fmt/format.h>

#include "base/log.hpp"
#include "connect/kafka/builtin/member.hpp"
#include "connect/kafka/builtin/producer.hpp"
#include "connect/kafka/builtin/reader.hpp"
#include "connect/kafka/builtin/security.hpp"

namespace weir::connect::kafka {
namespace {

std::string who_of(const client_options& options) {
    std::string who = "a client";
    for (const auto& [name, value] : options.settings) {
        if (name == "client.id") who = value;
    }
    return who;
}

// Null if librdkafka is to be used. `role` is also the name of the option in [node].
template <class Client, class Make>
client_result<std::unique_ptr<Client>> try_builtin(client_choice wanted, std::string_view role,
                                                   const client_options& options, Make make) {
    const auto who = who_of(options);
    if (wanted == client_choice::librdkafka) {
        base::log_debug("{}: using the librdkafka {} because of node.{}", who, role, role);
        return nullptr;
    }
    auto secured = options;
    if (builtin::unsupported_security(options.settings).empty()) {
        auto security = builtin::make_security(options);
        if (!security) return std::unexpected(security.error());
        secured.security = std::move(*security);
    }
    auto made = make(secured);
    if (made) {
        base::log_debug("{}: using the built-in Kafka {}", who, role);
        return std::move(*made);
    }
    if (wanted == client_choice::builtin) {
        return std::unexpected(
            client_error{.kind = client_errc::bad_setting,
                         .text = fmt::format("node.{} = \"own\", but {}", role, made.error())});
    }
    base::log_info("{}: using the librdkafka {}: {} by the built-in client", who, role,
                   made.error());
    return nullptr;
}

}  // namespace

client_result<std::unique_ptr<producer>> choose_producer(client_choice wanted,
                                                         client_options options,
                                                         producer::delivery_function on_delivery,
                                                         reports which) {
    auto made = try_builtin<producer>(wanted, "producer", options, [&](const auto& secured) {
        return builtin::make_producer(secured, on_delivery, which);
    });
    if (!made || *made) return made;
    return producer::create(std::move(options), std::move(on_delivery), which);
}

client_result<std::unique_ptr<partition_reader>> choose_reader(
    client_choice wanted, const client_options& options, consumer::problem_function on_problem) {
    return try_builtin<partition_reader>(wanted, "consumer", options, [&](const auto& secured) {
        return builtin::make_reader(secured, std::move(on_problem));
    });
}

client_result<std::unique_ptr<group_member>> choose_member(client_options options,
                                                           const group_member::events& events) {
    auto security = builtin::make_security(options);
    if (!security) return std::unexpected(security.error());
    options.security = std::move(*security);
    auto made = builtin::make_member(options, events);
    if (made) return std::move(*made);
    base::log_debug("{}: using librdkafka for the group: {} by the built-in client",
                    who_of(options), made.error());
    return nullptr;
}

}  // namespace weir::connect::kafka
