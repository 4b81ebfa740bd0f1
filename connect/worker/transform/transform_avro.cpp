#include "connect/worker/transform/transform_avro.hpp"

#include "connect/data/schema_registry.hpp"
#include "connect/worker/task/record_tools.hpp"
#include "connect/worker/task/registry_wait.hpp"

namespace weir::connect::worker {
namespace {

class retrying_registry final : public data::schema_registry {
  public:
    retrying_registry(const task_setup& setup, std::shared_ptr<schema_registry> next)
        : setup_(setup), next_(std::move(next)) {}

    result<schema_pointer> find(std::int32_t id) override {
        return retried<schema_pointer>([&] { return next_->find(id); });
    }
    result<schema_pointer> find_guid(std::string_view guid) override {
        return retried<schema_pointer>([&] { return next_->find_guid(guid); });
    }
    result<std::vector<std::string>> subjects_of(std::int32_t id) override {
        return retried<std::vector<std::string>>([&] { return next_->subjects_of(id); });
    }
    result<std::int32_t> latest_id(std::string_view subject) override {
        return retried<std::int32_t>([&] { return next_->latest_id(subject); });
    }
    std::uint32_t generation() const override { return next_->generation(); }
    std::uint32_t version_changes() const override { return next_->version_changes(); }
    // Its caller has an alternative.
    result<std::vector<std::int32_t>> ids() override { return next_->ids(); }
    result<std::int32_t> id_of(const data::schema_registration& schema) override {
        return retried<std::int32_t>([&] { return next_->id_of(schema); });
    }

  private:
    template <class T>
    result<T> retried(const auto& call) {
        for (registry_wait wait(setup_);;) {
            auto out = call();
            if (out || !wait.may_retry(out.error())) return out;
        }
    }

    const task_setup& setup_;
    std::shared_ptr<schema_registry> next_;
};

}  // namespace

transform_avro::transform_avro(const task_setup& setup) : setup_(setup) {
    for (const bool is_key : {true, false}) {
        auto options =
            converter_options_of(*setup.component, is_key, setup.options->registries.get());
        if (!options.registry) continue;
        options.registry = std::make_shared<retrying_registry>(setup, options.registry);
        (is_key ? registries_.key : registries_.value) = options.registry;
        // A view that wrote Avro keys earlier still needs them for its tombstones.
        options.name = "avro";
        (is_key ? keys_ : values_) = converters::make_converter(options).value_or(nullptr);
    }
}

transform_avro::~transform_avro() = default;

data::stream_definition transform_avro::definition() {
    auto out = setup_.component->stream;
    out.registries = registries_;
    out.writer = this;
    return out;
}

std::expected<std::string_view, data::stream_error> transform_avro::write(std::string_view topic,
                                                                          bool is_key,
                                                                          const data::value& typed,
                                                                          data::arena& memory) {
    // A topic that will be refused must not get a subject.
    data::stream_error error{{.reason = topics_.check(topic)}};
    auto* converter = (is_key ? keys_ : values_).get();
    if (converter == nullptr) {
        error.problem.reason = "the output topic has Avro keys, which need [registry]";
        error.is_of_statement = true;
    } else if (error.problem.reason.empty()) {
        converter->set_context({topic});
        auto bytes = converter->to_bytes(typed, memory);
        if (bytes) return base::as_text(**bytes);
        error.problem.reason = std::move(bytes.error());
        error.is_of_statement = error.is_of_registry = converter->failed_at_registry();
    }
    return std::unexpected(std::move(error));
}

}  // namespace weir::connect::worker
