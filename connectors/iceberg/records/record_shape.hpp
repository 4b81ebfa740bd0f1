// record_shape: what records must share to be written in the same way, and the table that they
// need. Records have the form WEIR_FORM_ROWS. Pure.
#pragma once

#include "connectors/iceberg/core/evolution.hpp"
#include "connectors/iceberg/options.hpp"

namespace weir::connectors::iceberg {

struct record_shape {
    struct traits {
        const weir_schema* row = nullptr;
        const weir_schema* key = nullptr;
        key_mode keys = key_mode::none;  // never `automatic`; `none` also if the record has no key
        bool is_event = false;
        bool is_of_view = false;
        bool is_captured = false;
        bool is_removal = false;  // a delete or a tombstone
        bool is_text = false;
        bool has_text_key = false;
        bool has_null_key = false;

        bool operator==(const traits&) const = default;
    };
    traits is;
    std::vector<std::string> key;  // the names of its columns

    // Rows without a key are then found by all their values.
    bool may_change_rows() const {
        return !key.empty() || (is.is_event && is.keys != key_mode::kafka);
    }
    // Whether the record has this shape. `of` are its traits.
    bool fits(const weir_record& record, const traits& of, const sink_options& options) const;
};

record_shape::traits traits_of(const weir_record& record, const sink_options& options);
record_shape shape_of(const weir_record& record, const sink_options& options);

// `existing` has the columns of the table, or is null if there is none yet.
wanted_table wanted_for(const record_shape& shape, const sink_options& options,
                        std::string_view topic, const std::vector<column>* existing);
// A definition's table with the key and the columns that the options select.
wanted_table as_configured(wanted_table defined, const sink_options& options,
                           std::string_view topic);

}  // namespace weir::connectors::iceberg
