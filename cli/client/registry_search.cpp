#include "cli/client/registry_search.hpp"

#include <fmt/format.h>

#include "base/time/clock.hpp"
#include "cli/client/http_port.hpp"
#include "cli/client/job_access.hpp"
#include "cli/client/loading.hpp"
#include "cli/client/registry_setup.hpp"
#include "cli/client/text_form.hpp"
#include "connect/kafka/record_views.hpp"
#include "connect/pipeline/topic_pattern.hpp"
#include "connect/registry/client.hpp"
#include "connect/registry/core/state.hpp"
#include "connect/registry/embedded.hpp"

namespace weir::cli {
namespace {

using connect::data::schema_registry;

// Uses the registry that the options lead to, or else reads the cluster's topic _schemas.
class searched_registry final : public schema_registry {
  public:
    searched_registry(broker_choice choice, const cluster_access& cluster, avro_reading reading)
        : choice_(std::move(choice)),
          reading_(reading),
          // Decoding needs no ACL on the schemas, so the rights of a job are left out.
          plan_{.cluster = {cluster.bootstrap, cluster.settings},
                .start = start_at::offset,
                .to_end = true,
                .optional_topics = {std::string(connect::pipeline::schemas_topic)}} {}

    result<schema_pointer> find(std::int32_t id) override {
        if (id <= 0) return nullptr;
        return has_server() ? server_->find(id) : stored(id, {});
    }
    result<schema_pointer> find_guid(std::string_view guid) override {
        return has_server() ? server_->find_guid(guid) : stored(0, guid);
    }
    result<std::vector<std::string>> subjects_of(std::int32_t id) override {
        return has_server() ? server_->subjects_of(id) : state_.subjects_of(id);
    }
    result<std::vector<std::int32_t>> ids() override {
        if (has_server()) return server_->ids();
        if (auto read = read_topic(); !read) return std::unexpected(read.error());
        return connect::registry::ids_in(state_);
    }
    result<std::int32_t> latest_id(std::string_view subject) override {
        if (reading_ == avro_reading::as_written) return 0;
        if (has_server()) return server_->latest_id(subject);
        return connect::registry::latest_id_in(state_, subject);
    }
    result<std::int32_t> id_of(const connect::data::schema_registration&) override {
        return std::unexpected("this command does not register schemas");
    }

  private:
    bool has_server() {
        if (!std::exchange(has_searched_, true)) server_ = search();
        return server_ != nullptr;
    }

    std::shared_ptr<schema_registry> search() const {
        if (is_job()) return job_registry();
        auto url = choice_.registry;
        if (url.empty() && !choice_.file.empty())
            return registries_of(pipeline_loader(choice_.file).load(false).result)->find({});
        // The default HTTP port belongs only to the default broker.
        if (url.empty() && choice_.bootstrap.empty()) {
            const std::string address(default_http_address);
            const auto page = connect::http::client::get({.address = address, .path = "/registry"});
            if (page && page->status == 200) url = "http://" + address + "/registry";
        }
        return url.empty() ? nullptr : connect::registry::make_client({.urls = {url}});
    }

    // Binary data may begin with any id. Only one near the latest justifies a read each time.
    result<schema_pointer> stored(std::int32_t id, std::string_view guid) {
        constexpr std::int32_t near_ids = 1000;
        const bool is_due = id - near_ids < state_.highest_id() || is_interval_over();
        if (is_due && state_.find(id) == nullptr) {
            if (auto read = read_topic(); !read) return std::unexpected(read.error());
        }
        return connect::registry::schema_in(state_, id, guid).schema;
    }

    // The topic is only a guess until it has yielded a record. If it is missing or unreadable
    // before that, the command works as it does without a registry.
    result<void> read_topic() {
        const bool is_guess = plan_.number == 0;
        if (is_guess && !is_interval_over()) return {};
        const auto read = read_records();
        read_at_ms_ = base::steady_ms();
        if (read) return {};
        const auto text = fmt::format(
            "cannot read the topic {}: {}; use --file, --registry URL or --registry none",
            plan_.optional_topics.front(), read.error());
        if (!is_guess) return std::unexpected(text);
        if (!std::exchange(has_warned_, true))
            fmt::print(stderr, "weir: Avro is not decoded: {}\n", escaped(text));
        return {};
    }

    bool is_interval_over() const {
        return read_at_ms_ == 0 || base::steady_ms() - read_at_ms_ > (has_warned_ ? 60'000 : 1000);
    }

    text_result<std::size_t> read_records() {
        const auto reader = topic_reader::open(plan_);
        if (!reader) return std::unexpected(reader.error());
        const auto apply = [this](const connect::kafka::message& record) {
            // The registry itself reports invalid records.
            (void)state_.apply(connect::kafka::optional_text(record.key).value_or(""),
                               connect::kafka::optional_text(record.value));
            plan_.number = record.offset + 1;
        };
        text_result<std::size_t> came;
        while (came && !(*reader)->parts().empty() && !(*reader)->at_end())
            came = (*reader)->poll(std::chrono::milliseconds(10), 10'000, apply);
        (*reader)->close();
        return came;
    }

    broker_choice choice_;
    avro_reading reading_;
    bool has_searched_ = false;
    std::shared_ptr<schema_registry> server_;
    read_plan plan_;
    connect::registry::core::state state_;
    std::int64_t read_at_ms_ = 0;
    bool has_warned_ = false;
};

}  // namespace

verb_option registry_option(broker_choice& into) {
    return {"--registry", &into.registry,
            "Schema registry for Avro records; none leaves them undecoded", "URL",
            "the pipeline's, or the topic _schemas"};
}

connect::data::record_registries find_registries(const broker_choice& choice,
                                                 const cluster_access& cluster,
                                                 avro_reading reading) {
    if (choice.registry == "none") return {};
    const std::shared_ptr<schema_registry> found =
        std::make_shared<searched_registry>(choice, cluster, reading);
    return {.key = found, .value = found, .accepts_any_id = true};
}

}  // namespace weir::cli
