// transform_avro: connects a transform to its schema registries, for reading and writing. A call
// of a registry is retried for some seconds; after that the transform reports an error
// `is_of_registry`. Belongs to the thread of its run, and outlives the transform.
#pragma once

#include "connect/data/result_writer.hpp"
#include "connect/worker/transform/transform_output.hpp"

namespace weir::connect::worker {

class transform_avro final : public data::result_writer {
  public:
    explicit transform_avro(const task_setup& setup);
    ~transform_avro() override;

    // The component's definition, with the registries and this writer.
    data::stream_definition definition();
    std::expected<std::string_view, data::stream_error> write(std::string_view topic, bool is_key,
                                                              const data::value& typed,
                                                              data::arena& memory) override;

  private:
    const task_setup& setup_;
    data::record_registries registries_;
    // Null without a registry.
    std::unique_ptr<converters::converter> keys_;
    std::unique_ptr<converters::converter> values_;
    output_topics topics_;
};

}  // namespace weir::connect::worker
