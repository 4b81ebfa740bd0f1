// test_view: one stateful transform within a [[test]]. It keeps its input, because a rebuild reads
// that again. Each topic has one partition. Pure.
#pragma once

#include "cli/verbs/local_run.hpp"
#include "connect/pipeline/pipeline.hpp"

namespace weir::cli {

class test_view final : public verbs::local_run {
  public:
    struct output {
        record written;     // a result, a late record, or what has failed
        std::string error;  // empty: none
    };

    // The file of `of` has been checked. Both references outlive the object.
    test_view(const connect::pipeline::component& of, connect::data::arena& memory,
              std::int64_t clock_us);

    // Gives a topic its types before its first record. Returns whether the transform reads it.
    bool declare(const record& definition);
    // Keeps a copy for the next step, if the transform reads the topic. Offsets count from 0.
    void add(const record& next);
    // The next step closes all windows. A transform that got no record stays out of the test.
    void end();
    bool has_work() const { return has_work_ && !has_failed_; }
    // `tables` are the topics that are known to be tables. The results live in `memory`.
    std::vector<output> step(const std::vector<std::string>& tables);
    // With the kinds that follow from `tables` and from the input so far.
    std::vector<connect::data::result_topic> results(const std::vector<std::string>& tables);

  private:
    struct kept_record {
        record read;
        bool is_reported = false;  // as bad or late
    };

    bool on_result(const record& result) override;
    void on_row_error(const connect::data::row_error& error) override;
    void on_late(const record& late, std::int64_t grace_us) override;

    outcome set_tables(const std::vector<std::string>& tables);
    outcome read_input();
    outcome run_step();

    const connect::pipeline::component& of_;
    connect::data::arena& memory_;
    std::int64_t clock_us_;
    std::vector<connect::data::partition_facts> facts_;
    std::vector<kept_record> input_;   // of all topics, in the order of arrival
    std::vector<record> definitions_;  // until the first step
    kept_record* current_ = nullptr;
    std::vector<output> out_;
    std::string blocked_;  // the row error that was reported last
    bool has_work_ = false;
    bool has_failed_ = false;
};

}  // namespace weir::cli
