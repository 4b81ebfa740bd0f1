// requests: serves the REST API's calls with the parts of a member, on the caller's thread.
// Implemented in the files *_requests.cpp.
#pragma once

#include "connect/herder/changes/forecast.hpp"
#include "connect/herder/herder.hpp"
#include "connect/herder/member.hpp"

namespace weir::connect::herder {

class requests final : public herder {
  public:
    explicit requests(member& self) : self_(self) {}

    std::vector<std::string> problems() override;
    std::vector<base::metric_family> metrics() override;
    std::string cluster_id() override;
    std::shared_ptr<const pipeline::reading_options> plugins() override;
    result<std::vector<connector_view>> connectors() override;
    result<connector_view> connector(const std::string& name) override;
    cluster_view cluster() override;
    result<std::string> export_pipeline() override;
    result<std::vector<std::string>> topics(const std::string& name) override;

    validation validate(const text_pairs& config) override;
    result<put_response> put(const put_request& request) override;
    result<std::string> remove(const std::string& name) override;
    result<void> set_target(const std::string& name, target_state target) override;
    result<void> promote(const std::string& name) override;
    result<connector_view> restart(const std::string& name, restart_request request) override;
    result<void> reset_topics(const std::string& name) override;
    result<std::string> snapshot(const std::string& name, const std::string& body) override;
    result<void> set_log_level(const std::string& logger, const std::string& level) override;

    result<std::string> offsets(const std::string& name) override;
    result<std::string> alter_offsets(const std::string& name,
                                      const std::optional<std::string>& body) override;
    result<void> take_over(const std::string& name) override;

    result<changes::plan> plan(const std::string& name,
                               const std::optional<text_pairs>& config) override;
    result<changes::plan> reset(const std::string& name, bool is_dry_run) override;
    // What a reload would do to the components. Stored connectors are loaded under the file's
    // `rest_paths` and `rest_env` only if it has other ones.
    std::vector<changes::component_plan> plan_file(const file_content& file, bool has_other_limits);

  private:
    // How long a request waits for this member's own threads.
    static constexpr milliseconds local_wait_max{5000};
    // After this time a read answers from memory.
    static constexpr milliseconds read_wait_max{2000};
    static constexpr milliseconds forecast_time_max{15'000};

    result<void> catch_up();
    result<definition_ptr> find(const std::string& name);
    std::optional<connector_view> view_of(const std::string& name);
    void await_loads();

    result<configs::loaded_connector> load_request(const std::string& name,
                                                   const text_pairs& given);
    result<put_response> try_put(const put_request& request);
    result<void> try_server(const put_request& request, const configs::loaded_connector& loaded,
                            std::vector<std::string>& warnings);
    result<void> check_against_others(const pipeline::component& component);
    core::decision commit(const core::change& change,
                          const std::function<result<void>()>& check = {});

    result<offsets::target> offsets_target(const std::string& name);
    // `keeper` owns the connector's code.
    offsets::target target_for(std::shared_ptr<const pipeline::component> component,
                               const weir_connector* connector, std::vector<std::string> hidden,
                               std::shared_ptr<const void> keeper = {});
    result<void> check_owns_state(const std::string& name);
    using stopped_change = std::function<offsets::result<std::string>(const offsets::target&)>;
    result<std::string> change_stopped(const std::string& name, const stopped_change& change);
    result<std::string> change_settled(const std::string& name, const stopped_change& change);
    void release_state(const local_component& deleted);

    static changes::component_plan forecast_in_time(changes::component_edit edit, deadline until);
    std::vector<changes::component_plan> plan_edit(const local_ptr& before,
                                                   std::optional<offsets::target> now,
                                                   deadline until);
    std::vector<changes::component_plan> plan_stored(const local_ptr& before,
                                                     const definition_ptr& stored,
                                                     const file_content& file, deadline until);
    bool skips_an_edit(const local_component& before, const pipeline::component& now,
                       const file_content& file);
    std::vector<changes::component_plan> plan_request(const local_ptr& before,
                                                      const configs::loaded_connector* loaded,
                                                      deadline until);
    void warn_of_effects(const local_ptr& before, const configs::loaded_connector& loaded,
                         std::vector<std::string>& warnings);

    member& self_;
    std::mutex mutex_;
    std::set<std::string> altering_;  // connectors whose offsets this member is changing
};

}  // namespace weir::connect::herder
