/* plugin.h: the C interface between Weir and its connectors.
 *
 * A plugin is a shared object that exports one symbol, weir_plugin_entry. It names its connectors;
 * each connector is a table of options and a table of functions. Each side frees the memory that it
 * allocated.
 *
 * - Versions. A structure that begins with `size` may grow at its end. Its creator sets `size` to
 *   sizeof(); a reader treats fields beyond `size` as zero. The other structures never change
 *   within an ABI version. tests/unit/connect/abi checks the field offsets.
 * - Lifetimes. Arguments, including settings, are valid for the duration of the call. Data returned
 *   by poll() must stay valid until the next call on the same task, and schemas until the task is
 *   destroyed.
 * - Threads. The host makes one call at a time per task, not always from the same thread. The
 *   exception is request_stop, which any thread may call at any time; it must return at once.
 * - No exception may leave a function.
 *
 * The terms are Kafka Connect's: source, sink, task, put. Source offsets are called positions.
 */
#ifndef WEIR_CONNECT_ABI_PLUGIN_H
#define WEIR_CONNECT_ABI_PLUGIN_H

#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

#define WEIR_ABI_VERSION 1

/* Bytes or UTF-8 text, not zero-terminated. data may be null when size is 0. */
typedef struct weir_text {
    const char* data;
    uint64_t size;
} weir_text;

/* The result of a call. */
typedef enum weir_status {
    WEIR_OK = 0,
    WEIR_RETRY = 1,      /* temporary error: the host repeats the call after a backoff */
    WEIR_BAD_RECORD = 2, /* one record is rejected for good; the error policy applies */
    WEIR_FATAL = 3,      /* permanent error: the task becomes FAILED */
    WEIR_RESTART = 4 /* the host aborts a source's uncommitted records and creates a new task at the
                        committed positions or offsets */
} weir_status;

/* An error message. The caller owns the buffer; the callee fills it, truncating if necessary. */
typedef struct weir_error {
    uint32_t size;
    uint32_t text_size;
    char text[2000];
} weir_error;

/* ---- values and schemas: Kafka Connect's data model ------------------------------------------ */

typedef enum weir_kind {
    WEIR_NULL = 0,
    WEIR_BOOLEAN = 1,
    WEIR_INT8 = 2,
    WEIR_INT16 = 3,
    WEIR_INT32 = 4,
    WEIR_INT64 = 5,
    WEIR_FLOAT32 = 6,
    WEIR_FLOAT64 = 7,
    WEIR_STRING = 8,
    WEIR_BYTES = 9,
    WEIR_ARRAY = 10,
    WEIR_MAP = 11,
    WEIR_STRUCT = 12,
    /* Logical values. Their schemas have the type in brackets and Connect's name
       (org.apache.kafka.connect.data.Decimal ...). */
    WEIR_DECIMAL = 13,   /* [bytes] unscaled two's complement, big-endian; `scale` digits */
    WEIR_DATE = 14,      /* [int32] days since 1970-01-01 */
    WEIR_TIME = 15,      /* [int32] milliseconds since midnight */
    WEIR_TIMESTAMP = 16, /* [int64] milliseconds since 1970-01-01T00:00Z */
    /* One valid JSON document as unparsed text, without line breaks. */
    WEIR_JSON = 17
} weir_kind;

typedef struct weir_schema weir_schema;
typedef struct weir_value weir_value;

/* What the host does when a source record is too large for its topic. Set on a string or JSON value
 * that is the record's value or a field of it. */
typedef enum weir_too_large {
    WEIR_TOO_LARGE_BAD = 0, /* treat it as a bad record */
    WEIR_TOO_LARGE_CUT = 1, /* truncate this value until the record fits */
    WEIR_TOO_LARGE_SKIP = 2 /* skip and count the record */
} weir_too_large;

struct weir_value {
    uint8_t kind;      /* weir_kind */
    uint8_t too_large; /* weir_too_large; else 0 */
    int16_t scale;     /* decimal */
    /* string, bytes, decimal, json: bytes; array: items; map: pairs; struct: fields */
    uint32_t count;
    union {
        int64_t integer;         /* boolean (0, 1), int8 to int64, date, time, timestamp */
        double real;             /* float32, float64 */
        const char* data;        /* string, bytes, decimal, json */
        const weir_value* items; /* array; map: key, value, key, ...; struct: by field */
    } of;
    const weir_schema* schema; /* null: without a schema; a struct always has one */
};

typedef struct weir_field {
    weir_text name;
    const weir_schema* schema;
} weir_field;

typedef struct weir_parameter {
    weir_text key;
    weir_text value;
} weir_parameter;

struct weir_schema {
    uint32_t size;
    uint8_t type;     /* weir_kind, boolean to struct */
    uint8_t optional; /* 1: may be null */
    uint8_t has_version;
    uint8_t reserved;
    int32_t version;
    uint32_t field_count;
    uint32_t parameter_count;
    uint32_t reserved_2;
    weir_text name; /* empty: none */
    weir_text doc;
    const weir_value* initial; /* the default; null for none */
    const weir_field* fields;  /* struct */
    const weir_parameter* parameters;
    const weir_schema* key;  /* map */
    const weir_schema* item; /* array, map: of the values */
};

typedef struct weir_header {
    weir_text key;
    weir_value value;
} weir_header;

typedef struct weir_record {
    weir_text topic;   /* source: empty selects the topic in the pipeline file */
    int32_t partition; /* source: -1 partitions by key */
    uint32_t header_count;
    int64_t offset;       /* sink: offset in the topic; source: -1 */
    int64_t timestamp_ms; /* -1: none */
    weir_value key;
    weir_value value;
    const weir_header* headers;
    weir_text error; /* source: if not empty, why the input is a bad record; value then holds the
                        raw input */
} weir_record;

/* The progress of a source in one of its partitions, such as a file or a slot. Both fields are JSON
 * objects, as in Kafka Connect, and opaque to the host. An empty offset deletes the position. */
typedef struct weir_position {
    weir_text partition;
    weir_text offset;
} weir_position;

/* ---- options and settings -------------------------------------------------------------------- */

typedef enum weir_option_type {
    WEIR_OPTION_STRING = 0,
    WEIR_OPTION_BOOLEAN = 1, /* integer 0, 1 */
    WEIR_OPTION_INTEGER = 2,
    WEIR_OPTION_REAL = 3,
    WEIR_OPTION_DURATION = 4, /* "10s", "200ms", "5m"; integer: milliseconds */
    WEIR_OPTION_BYTES = 5,    /* "64MiB", "1kB", 4096; integer: bytes */
    WEIR_OPTION_LIST = 6,     /* of texts */
    WEIR_OPTION_SECRET = 7,   /* a string that is never shown */
    WEIR_OPTION_MAP = 8       /* a table of strings with arbitrary keys */
} weir_option_type;

typedef enum weir_option_flag {
    WEIR_OPTION_REQUIRED = 1,
    WEIR_OPTION_ACCEPTED = 2, /* accepted but ignored; `text` says what to use instead */
    /* The option names input files. The host then fills weir_settings.own_files. */
    WEIR_OPTION_READS_FILES = 4,
    /* The option is a path of output files. It may contain {topic}, {key} and other placeholders,
       which expand to numbers or dates. */
    WEIR_OPTION_WRITES_FILES = 8,
    /* What the value can hold. Set at most one of these four. */
    WEIR_OPTION_ADDRESS = 16,     /* URLs, HOST:PORT or a DSN; the host hides its login */
    WEIR_OPTION_HEADERS = 32,     /* HTTP headers; the host hides their values */
    WEIR_OPTION_KEY_FILE = 64,    /* a key or password file, kept from connectors created by REST */
    WEIR_OPTION_TRUST_FILE = 128, /* a file of authorities, which those may share but not change */
    /* With WEIR_OPTION_WRITES_FILES: a path that begins with s3:// names objects, not files. */
    WEIR_OPTION_OBJECT_PATH = 256
} weir_option_flag;

/* name: as in the pipeline file, "batch.max" for max in the table batch.
   initial: the default as one would write it; data null for none.
   valid: "1..", "1..9", "a|b|c"; empty for anything. */
typedef struct weir_option {
    uint32_t size;
    uint32_t type;
    uint32_t flags;
    uint32_t reserved;
    weir_text name;
    weir_text initial;
    weir_text valid;
    weir_text text; /* one sentence of documentation */
} weir_option;

/* The value of an option. Options that are unset and have no default are omitted. */
typedef struct weir_setting {
    weir_text name;
    uint32_t type;
    uint32_t count; /* number of items; a map has two per entry */
    int64_t integer;
    double real;
    weir_text text;
    const weir_text* items;
} weir_setting;

typedef struct weir_settings {
    uint32_t size;
    uint32_t count;
    const weir_setting* items; /* by name, ascending */
    weir_text component;       /* "applog" of [source.applog], or the option `was` */
    weir_text data_dir;        /* private directory; the component creates it if needed */
    uint32_t tolerates;        /* 1: a bad record is skipped or written to the dead letter topic;
                                  0: it stops the task */
    uint32_t reserved;
    /* Patterns of the files that this process writes: data directory, log and sink output. *
     * matches anything but a slash, ** matches anything. Set only for connectors with a
     * WEIR_OPTION_READS_FILES option. */
    const weir_text* own_files;
    uint64_t own_file_count;
    /* In create() of a source: maximum bytes of key plus value in the topic; 0 if unknown. */
    uint64_t record_bytes_max;
    /* In create() of a sink: the id of the cluster that holds the topics; empty if unknown. */
    weir_text cluster_id;
    /* In create() of a sink: 1 if a release without this field first ran the component. Its output
     * should then keep the ids, labels and format of that release, unless an option is set. */
    uint32_t began_earlier;
    uint32_t reserved_2;
    /* The value of the option `tasks`; 0 if unknown. */
    uint64_t task_count;
    /* In check() and verify() of a sink: the settings of the pipeline's sources that have the same
     * `type` and may write its input. A source or sink with `smt` is never paired. */
    const struct weir_settings* const* sources;
    uint64_t source_count;
    /* In check(), verify() and create() of a sink: `from`, which has topics and patterns. */
    const weir_text* inputs;
    uint64_t input_count;
} weir_settings;

/* ---- host services --------------------------------------------------------------------------- */

typedef enum weir_log_level {
    WEIR_LOG_DEBUG = 0,
    WEIR_LOG_INFO = 1,
    WEIR_LOG_WARN = 2,
    WEIR_LOG_ERROR = 3
} weir_log_level;

/* The current value of a counter or gauge in /metrics. It replaces the sample with the same name
 * and labels. The host adds the labels connector and task. */
typedef struct weir_metric {
    uint32_t size;
    uint8_t counter; /* 1: counter, 0: gauge */
    uint8_t gone;    /* 1: remove the sample */
    uint8_t reserved[2];
    weir_text name;
    weir_text help;
    const weir_parameter* labels;
    uint32_t label_count;
    uint32_t reserved_2;
    double value;
} weir_metric;

typedef enum weir_field_hiding {
    WEIR_FIELD_CLEAR = 0,
    WEIR_FIELD_MASKED = 1,
    WEIR_FIELD_EXCLUDED = 2
} weir_field_hiding;

/* Lives as long as the task; its functions may be called from any thread. */
typedef struct weir_host {
    uint32_t size;
    uint32_t abi_version;
    void* context;
    void (*log)(void* context, uint32_t level, weir_text line);
    void (*metric)(void* context, const weir_metric* sample);
    /* Reports a failed attempt that the connector retries within the current poll() or put(). The
       host counts it and shows the reason in the task's status until a call succeeds. May be null,
       or beyond `size`. */
    void (*retrying)(void* context, weir_text reason);
    /* Reports a lasting problem with a part of the work, such as one unreadable file, while calls
       succeed. The task's status shows the reason until it is replaced; an empty one clears it.
       May be null, or beyond `size`. */
    void (*set_problem)(void* context, weir_text reason);
    /* Within put() of a sink with weir_sink_wish.cuts: 1 if the topic of the record at `index` may
       have been loading when the record was written. May be null, or beyond `size`. */
    uint8_t (*is_loading)(void* context, uint64_t index);
    /* Within put() of a sink: the topic from which the record at `index` was read. It differs from
       the record's topic after a router; open(), close() and committable() use this name. Empty if
       the sink has no steps. May be null, or beyond `size`. */
    weir_text (*input_topic)(void* context, uint64_t index);
    /* The bytes that a batch or write buffer should hold at most under the worker's memory budget;
       UINT64_MAX for no limit. It changes with the load, so ask in each poll() or put(). A single
       record may be larger. May be null, or beyond `size`. */
    uint64_t (*batch_bytes_max)(void* context);
    /* For a source: 1 if a copy gets the rows of `topic`, as the source names it, through
       a transform that drops definition events. May be null, or beyond `size`. */
    uint8_t (*loses_definitions)(void* context, weir_text topic);
    /* For a sink: what its own steps do to a field that it has written, as a weir_field_hiding.
       `topic` is its input, or empty for any. May be null, or beyond `size`. */
    uint8_t (*hiding_of)(void* context, weir_text topic, weir_text field);
    /* For a sink whose records have lost that field: 1 if an earlier component may have excluded
       it. May be null, or beyond `size`. */
    uint8_t (*may_exclude)(void* context, weir_text topic, weir_text field);
    /* For a source: 1 if stateful SQL reads `topic`, as the source names it, as a table. May be
       null, or beyond `size`. */
    uint8_t (*has_view)(void* context, weir_text topic);
    /* For a sink: 1 if a rule, a step or SQL of the pipeline may change this field of a row, but
       not of its key. `topic` is its input. May be null, or beyond `size`. */
    uint8_t (*may_change)(void* context, weir_text topic, weir_text field);
} weir_host;

/* Reports a problem found by check(). `option` is empty if the problem concerns the whole
 * component. A reason that starts with "warning: " is not an error. */
typedef void (*weir_problem_function)(void* context, weir_text option, weir_text reason);

/* ---- changes --------------------------------------------------------------------------------- */

typedef enum weir_effect {
    WEIR_EFFECT_LEFTOVER = 0, /* something remains that nothing uses or that should be gone */
    WEIR_EFFECT_LOSS = 1,     /* something is deleted, or will never be delivered */
    WEIR_EFFECT_LOAD = 2,     /* existing data is read or written again */
    WEIR_EFFECT_REFUSAL = 3   /* a task with the new settings would not start */
} weir_effect;

/* A change that has not happened yet, as `weir plan` and `weir reset` show it. */
typedef struct weir_change {
    uint32_t size;
    uint32_t is_reset;           /* 1: reset() would be called with `now` */
    const weir_settings* before; /* null: the component is added */
    const weir_settings* now;    /* null: the component is removed */
    /* The positions that are stored under a source's name, also by a source that was removed. */
    const weir_position* positions;
    uint64_t position_count;
    void* context;
    /* `effect` is a weir_effect. `remedy` may be empty. */
    void (*report)(void* context, uint32_t effect, weir_text text, weir_text remedy);
} weir_change;

/* Reports what a change would do, by the rules that create() and the hooks apply. It may ask
 * servers, but changes nothing. It is called without a task and on any node. An error means that
 * the effects are unknown. */
typedef weir_status (*weir_plan_function)(const weir_host* host, const weir_change* change,
                                          weir_error* error);
/* Deletes what a stopped component keeps outside the cluster, so that its next task starts as a new
 * one. The host deletes positions and offsets afterwards. It is called on any node, and may be
 * repeated. WEIR_RETRY reports a temporary error. */
typedef weir_status (*weir_reset_function)(const weir_host* host, const weir_change* change,
                                           weir_error* error);

/* ---- sources --------------------------------------------------------------------------------- */

typedef enum weir_batch_flag {
    /* Do not commit yet: the source transaction continues in the next batch. */
    WEIR_BATCH_OPEN = 1,
    /* No more input is available right now: commit without waiting. */
    WEIR_BATCH_DRAINED = 2,
    /* The source captures a database, so the host writes a cut with each commit. Such a source sets
       this flag and `loading` in every batch, also in an empty one. */
    WEIR_BATCH_CUTS = 4,
    /* The next poll() returns as soon as it has input or request_stop is called, so the host may
       give it a longer timeout. */
    WEIR_BATCH_WAKES = 8
} weir_batch_flag;

/* The result of poll(). Its positions are committed when all records up to and including this batch
 * are durable. */
typedef struct weir_batch {
    uint32_t size;
    uint32_t flags;
    uint32_t record_count;
    uint32_t position_count;
    const weir_record* records;
    const weir_position* positions;
    /* The topics whose existing rows are incomplete after this batch. If the list changes in a
     * batch that is not open, the host commits that batch at once, even without records. */
    const weir_text* loading;
    uint64_t loading_count;
    /* Topics that the host creates after it has committed this batch, such as those of empty
     * tables. */
    const weir_text* topics;
    uint64_t topic_count;
} weir_batch;

typedef enum weir_offsets_action {
    WEIR_OFFSETS_SHOW = 0,  /* put the positions that the user sees */
    WEIR_OFFSETS_ALTER = 1, /* validate `wanted`, and put the positions to store or delete */
    WEIR_OFFSETS_RESET = 2  /* the host deletes all stored positions, except those that are put */
} weir_offsets_action;

/* A request of the REST route /connectors/NAME/offsets. */
typedef struct weir_offsets_request {
    uint32_t size;
    uint32_t action; /* weir_offsets_action */
    const weir_position* stored;
    uint64_t stored_count;
    const weir_position* wanted; /* as the user gave them */
    uint64_t wanted_count;
    void* context;
    void (*put)(void* context, const weir_position* position);
} weir_offsets_request;

typedef struct weir_verifier weir_verifier;

/* Receives one row. A cell is Postgres's text of the value; its data is null for a null. `version`
 * changes with every write of the row, or is always 0. */
typedef void (*weir_row_function)(void* context, const weir_text* cells, uint64_t count,
                                  uint64_t version);

/* The tables of one source that a sink reads, for the sink's verify(). */
typedef struct weir_table_reader {
    uint32_t size;
    uint32_t reserved;
    void* context;
    /* A JSON object that lists the tables and their columns; see connect/sdk/table_reader.hpp. */
    weir_text description;
    /* Passes the rows that the table at this index has now, in any order. */
    weir_status (*scan)(void* context, uint64_t table, weir_row_function visit, void* visit_context,
                        weir_error* error);
    /* Remembers what the database has committed now. */
    weir_status (*mark)(void* context, weir_error* error);
    /* WEIR_OK if all changes before the mark are in their topics. Otherwise WEIR_RETRY, and
     * `is_running` says whether a task of the source is connected. */
    weir_status (*reached_mark)(void* context, uint8_t* is_running, weir_error* error);
    void (*destroy)(void* context); /* only the host calls it */
} weir_table_reader;

typedef struct weir_source {
    uint32_t size;
    uint32_t reserved;
    /* Validates what the option table cannot express. With `reach`, also checks files, servers and
     * permissions. Optional. */
    void (*check)(const weir_settings* settings, uint8_t reach, weir_problem_function problem,
                  void* context);
    /* Creates a task that resumes from the component's committed positions. */
    weir_status (*create)(const weir_host* host, const weir_settings* settings,
                          const weir_position* positions, uint64_t position_count, void** task,
                          weir_error* error);
    /* Waits up to timeout_ms for records; an empty batch is allowed. The caller owns `batch` and
     * sets its `size`. */
    weir_status (*poll)(void* task, uint32_t timeout_ms, weir_batch* batch, weir_error* error);
    /* Reports that the first `batches` batches of this task and their positions are durable.
     * Optional. */
    weir_status (*committed)(void* task, uint64_t batches, weir_error* error);
    void (*request_stop)(void* task);
    void (*destroy)(void* task);
    /* Called when the component is added to, changed in or removed from the pipeline. Optional. */
    weir_status (*created)(const weir_host* host, const weir_settings* now, weir_error* error);
    weir_status (*updated)(const weir_host* host, const weir_settings* before,
                           const weir_settings* now, weir_error* error);
    weir_status (*deleted)(const weir_host* host, const weir_settings* before, weir_error* error);
    /* Starts to read tables again, or only reports the progress if `request` is empty. Both texts
     * are the JSON of the REST route /connectors/NAME/snapshot; `progress` must stay valid until
     * the task's next call. WEIR_BAD_RECORD rejects the request, WEIR_FATAL says that this source
     * cannot serve it, and after WEIR_RETRY the host asks again after the next poll(); the task
     * continues in each case. Until an accepted request is durable, an empty one must return
     * WEIR_RETRY. Optional. */
    weir_status (*snapshot)(void* task, weir_text request, weir_text* progress, weir_error* error);
    /* Translates between stored positions and those of the user, without a task and on any node.
     * WEIR_RETRY reports a temporary error; any other error rejects the request. Optional: by
     * default, positions are shown and stored as they are. */
    weir_status (*offsets)(const weir_host* host, const weir_settings* settings,
                           const weir_offsets_request* request, weir_error* error);
    weir_plan_function plan;   /* optional */
    weir_reset_function reset; /* optional */
    /* Opens the tables and views that the sink with the settings `sink` reads from this source,
     * without a task. The caller owns `reader` and sets its `size`. Optional. */
    weir_status (*open_tables)(const weir_settings* settings, const weir_settings* sink,
                               const weir_verifier* verifier, weir_table_reader* reader,
                               weir_error* error);
} weir_source;

/* ---- sinks ----------------------------------------------------------------------------------- */

/* The form in which a sink receives keys and values. */
typedef enum weir_form {
    WEIR_FORM_TYPED = 0, /* decoded and transformed values */
    WEIR_FORM_BYTES = 1, /* serialized bytes after transforms, or null */
    WEIR_FORM_JSON = 2,  /* kind WEIR_JSON, or null */
    /* Parsed JSON with the types of its row: see connect/data/FORMAT.md. */
    WEIR_FORM_ROWS = 3,
    /* These two are bytes, or null. A string is its own text. Any other value is written: */
    WEIR_FORM_TEXT = 4,  /* as by Java's toString(), such as Struct{id=7} */
    WEIR_FORM_PLAIN = 5, /* as JSON */
    /* As WEIR_FORM_JSON, but a decimal is in base64, as Connect's JsonConverter writes it. */
    WEIR_FORM_CONNECT_JSON = 6
} weir_form;

typedef struct weir_sink_wish {
    uint32_t size;
    uint32_t key_form;   /* weir_form */
    uint32_t value_form; /* weir_form */
    /* Maximum number of records per put(), and how long the host waits for more after the first
     * one. 0 selects the host's default. */
    uint32_t records_max;
    uint32_t wait_ms;
    /* Number of records that ends the wait early; 0 means records_max. */
    uint32_t records_enough;
    /* 1: the sink stores its offsets together with its data. The host then calls resume() and
     * commit() instead of committable() and flush(). It commits only between the transactions of a
     * captured database, and passes the partitions of a topic in the order of their writer. */
    uint32_t cuts;
    /* With `cuts`: the bytes of keys and values at which a put() is full. 0: no limit. */
    uint32_t bytes_max;
    /* 1: WEIR_RETRY from put() is never the fault of its records. When the option retry.for has
     * passed, the task fails instead of treating them as bad. */
    uint32_t keeps_records;
    /* With `cuts`: the host commits at the first cut after this time. It does not wait for that at
     * a start, a clean stop or the end of a load. 0: it commits as soon as it has no more input. */
    uint32_t commit_ms;
} weir_sink_wish;

/* The result for one record of put(). `reason` must stay valid until the task's next call. */
typedef struct weir_result {
    uint32_t status;
    uint32_t reserved;
    weir_text reason;
} weir_result;

typedef struct weir_partition {
    weir_text topic;
    int32_t partition;
    uint32_t topic_id; /* open: differs for a recreated topic; 0 if unknown */
    int64_t offset; /* open: first offset to read; close: committed offset; -1 if unknown. See also
                       committable(). */
} weir_partition;

/* A point at which a sink's input is consistent. */
typedef struct weir_cut {
    uint32_t size;
    uint32_t reserved;
    /* Each open partition, with the next offset to read; -1 if that is not known yet. */
    const weir_partition* partitions;
    uint64_t partition_count;
    /* The input topics whose existing rows are incomplete. */
    const weir_text* loading;
    uint64_t loading_count;
    /* The input topics whose latest load was stopped or paused before its end. May be beyond
       `size`. */
    const weir_text* unfinished;
    uint64_t unfinished_count;
} weir_cut;

/* The limits of a sink's verify(), and the host's services for it. */
struct weir_verifier {
    uint32_t size;
    uint32_t wait_ms;  /* the longest wait for the sink to catch up */
    uint64_t rows_max; /* a table's comparison ends after this many differences; 0: no limit */
    void* context;
    /* Reports one JSON object of `weir verify --json`. */
    void (*report)(void* context, weir_text finding);
    /* Remembers where the sink's input topics end now. */
    weir_status (*mark_input)(void* context, weir_error* error);
    /* Given the sink's next offsets: WEIR_OK if no record before the mark is unread, WEIR_RETRY if
     * one is, and WEIR_FATAL if that is unknown. */
    weir_status (*reached_mark)(void* context, const weir_partition* partitions, uint64_t count,
                                weir_error* error);
    /* Returns the number of committed positions of the named source, or 0 if they cannot be read.
     * They are valid until the next call. */
    uint64_t (*read_positions)(void* context, weir_text source, const weir_position** positions);
    /* Calls open_tables() of the pipeline's sources. The readers are valid until verify() returns.
     * May be beyond `size`. */
    weir_status (*open_tables)(void* context, const weir_table_reader* const** readers,
                               uint64_t* count, weir_error* error);
};

typedef struct weir_sink {
    uint32_t size;
    uint32_t reserved;
    void (*check)(const weir_settings* settings, uint8_t reach, weir_problem_function problem,
                  void* context);
    weir_status (*create)(const weir_host* host, const weir_settings* settings, void** task,
                          weir_sink_wish* wish, weir_error* error);
    /* Called when partitions are assigned and revoked. The host calls committable() before close().
     * After WEIR_RETRY it repeats open() for up to 10 s, then restarts the task. Optional. */
    weir_status (*open)(void* task, const weir_partition* partitions, uint64_t count,
                        weir_error* error);
    weir_status (*close)(void* task, const weir_partition* partitions, uint64_t count,
                         weir_error* error);
    /* Writes records, which are in offset order within each partition. If put() returns WEIR_OK,
     * the host reads `results`: one per record, preset to WEIR_OK. Records marked WEIR_RETRY are
     * passed again after a backoff, before any new record. To keep the order of a key, also mark
     * the later records of that key. Any other return value means that no record was accepted. An
     * idle task is called without records about once a second. */
    weir_status (*put)(void* task, const weir_record* records, uint64_t count, weir_result* results,
                       weir_error* error);
    /* On entry, `offset` follows the last record that put() accepted. The sink lowers it to the
     * first record that is not yet durable. Optional: by default, accepted records are committed.
     */
    weir_status (*committable)(void* task, weir_partition* partitions, uint64_t count,
                               weir_error* error);
    /* Makes buffered records durable before the task stops. Optional. */
    weir_status (*flush)(void* task, weir_error* error);
    void (*request_stop)(void* task);
    void (*destroy)(void* task);
    weir_status (*created)(const weir_host* host, const weir_settings* now, weir_error* error);
    weir_status (*updated)(const weir_host* host, const weir_settings* before,
                           const weir_settings* now, weir_error* error);
    weir_status (*deleted)(const weir_host* host, const weir_settings* before, weir_error* error);
    /* With weir_sink_wish.cuts. Called after open() with the same partitions; for a new topic, that
     * may be between put() and commit(). On entry, `offset` is the first offset that the partition
     * still has. The sink replaces it with the offset to read from, or -1 for the option `start`.
     */
    weir_status (*resume)(void* task, weir_partition* partitions, uint64_t count,
                          weir_error* error);
    /* With weir_sink_wish.cuts. Commits all that put() accepted since the last commit, together
     * with the cut; dead letters are durable by then. A task that is destroyed rolls back, so put()
     * and commit() report a temporary error as WEIR_RESTART. */
    weir_status (*commit)(void* task, const weir_cut* cut, weir_error* error);
    /* Compares the destination with the data of settings.sources, without a task. Differences are
     * reported through `verifier` and are not errors. Optional. */
    weir_status (*verify)(const weir_settings* settings, const weir_verifier* verifier,
                          weir_error* error);
    /* Moves the offsets that a stopped sink keeps in its destination; -1 deletes one. It is called
     * on any node, before the group's offsets change. Errors are as for weir_source.offsets.
     * Optional. */
    weir_status (*set_offsets)(const weir_host* host, const weir_settings* settings,
                               const weir_partition* partitions, uint64_t count, weir_error* error);
    weir_plan_function plan;   /* optional */
    weir_reset_function reset; /* optional */
} weir_sink;

/* ---- the plugin ------------------------------------------------------------------------------ */

typedef enum weir_trait {
    /* A source whose records are the change events of a database's tables, one topic for each. The
     * host reads these of its options, with the Postgres source's meaning: format, tables,
     * table.include.list, topic.prefix, topic.delimiter and skipped.operations. */
    WEIR_CAPTURES_DATABASE = 1,
    /* A sink that keeps rows in tables, and its offsets with them. The host reads these of its
     * options, with the Postgres sink's meaning: dsn, table, insert.mode, delete.enabled,
     * primary.key.mode and primary.key.fields. Its verify() follows `smt` and views, and serves
     * `weir cutover`. */
    WEIR_KEEPS_TABLES = 2,
    /* Its options that name files have a flag for that. Otherwise the host takes any value that
     * looks like a path for a file, if REST has created the connector. */
    WEIR_DECLARES_FILES = 4,
    /* The part of WEIR_KEEPS_TABLES that needs no database: the host reads table, primary.key.mode
     * and primary.key.fields, and reports edits after which the tables differ from their source. */
    WEIR_KEEPS_ROWS = 8
} weir_trait;

/* Something on a server that only one component may use, such as a replication slot. The server is
 * the one that the options dsn, or database.hostname and database.port, name. */
typedef struct weir_resource {
    uint32_t size;
    uint32_t default_port;
    weir_text kind;   /* "replication slot"; messages also use its last word alone */
    weir_text option; /* the option that names it: "slot.name" */
    /* The default name is this prefix and the component's name, in lower case and with "_" for
     * other characters than letters and digits. It has at most 63 bytes. */
    weir_text prefix;
    weir_text server; /* the product, for messages: "Postgres" */
    weir_text log;    /* what the server retains for it: "WAL"; empty: nothing */
    weir_text drop;   /* how to release that: "pg_drop_replication_slot()" */
} weir_resource;

typedef struct weir_connector {
    uint32_t size;
    uint32_t option_count;
    weir_text type; /* the value of `type` in the pipeline file */
    weir_text version;
    weir_text text;
    const weir_option* const* options;
    const weir_source* source; /* set either source or sink */
    const weir_sink* sink;
    uint32_t traits; /* weir_trait. A table that ends before it has those of its type in 0.3. */
    uint32_t reserved;
    /* The option whose template names a source's topics, in place of the host's `topic`. Its
     * {prefix} is topic.prefix, or else the component's name. May be empty. */
    weir_text topic_option;
    const weir_resource* resource; /* optional */
} weir_connector;

typedef struct weir_plugin {
    uint32_t size;
    uint32_t abi_version;
    weir_text name;
    uint32_t connector_count;
    uint32_t reserved;
    const weir_connector* const* connectors;
} weir_plugin;

/* Returns the plugin, which lives as long as the shared object, or null when it cannot work with a
   host of this ABI version. */
typedef const weir_plugin* (*weir_plugin_entry_function)(uint32_t host_abi_version);
#define WEIR_PLUGIN_ENTRY "weir_plugin_entry"

#ifdef __cplusplus
}
#endif

#endif
