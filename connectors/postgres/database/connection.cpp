#include "connectors/postgres/database/connection.hpp"

#include <libpq-fe.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <utility>

#include "connectors/postgres/database/failure.hpp"
#include "connectors/postgres/database/opening.hpp"

namespace weir::connectors::postgres {
namespace {

using clock = std::chrono::steady_clock;
constexpr auto forever = clock::time_point::max();

// Values come in one form, whatever the database, its roles and its environment say; no schema of a
// user's hides a function of the catalogue.
constexpr std::string_view session =
    "SET datestyle = 'ISO, YMD'; SET intervalstyle = 'postgres'; SET extra_float_digits = 3; "
    "SET bytea_output = 'hex'; SET timezone = 'UTC'; SET lc_monetary = 'C'; "
    "SET xmlbinary = 'base64'; SET standard_conforming_strings = on; SET search_path = ''; "
    // With thousands of tables, compiling a catalog query takes far longer than running it.
    "SET jit = off; "
    // Otherwise one invalid byte ends the stream for good. The event writer checks such text.
    "SELECT pg_catalog.set_config('client_encoding', 'SQL_ASCII', false) "
    "WHERE pg_catalog.current_setting('server_encoding') = 'SQL_ASCII'";

// Nothing of theirs ends a long snapshot or a session that waits; nor does a commit of ours wait
// for standbys, of which this source may be one (synchronous_standby_names = '*'). What the user
// gave in the DSN stays, but for what ends a session because it is idle, as ours are.
std::string session_limits(const connection_options& options) {
    // Making a slot waits for locks of others, however long they take.
    const auto lock_ms = options.replication ? 0 : options.lock_timeout.count();
    return "SELECT pg_catalog.set_config(name, CASE name WHEN 'synchronous_commit' THEN 'local' "
           "WHEN 'lock_timeout' THEN '" +
           std::to_string(lock_ms) +
           "' ELSE '0' END, false) FROM pg_catalog.pg_settings WHERE name = 'idle_session_timeout' "
           "OR (name IN ('statement_timeout', 'lock_timeout', 'transaction_timeout', "
           "'idle_in_transaction_session_timeout', 'synchronous_commit')" +
           (options.replication ? ")" : " AND source <> 'client')");
}

struct freed {
    void operator()(PGresult* result) const { PQclear(result); }
    void operator()(char* bytes) const { PQfreemem(bytes); }
};
using result_pointer = std::unique_ptr<PGresult, freed>;

// A descriptor that is readable once somebody interrupted, or nudged.
class wake_up {
  public:
    wake_up() : descriptor_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {}
    wake_up(const wake_up&) = delete;
    wake_up& operator=(const wake_up&) = delete;
    ~wake_up() {
        if (descriptor_ >= 0) ::close(descriptor_);
    }
    void set() {
        raised_ = true;
        nudge();
    }
    void nudge() {
        const std::uint64_t one = 1;
        [[maybe_unused]] const auto written = ::write(descriptor_, &one, sizeof(one));
    }
    void take_nudges() {
        std::uint64_t count = 0;
        [[maybe_unused]] const auto read = ::read(descriptor_, &count, sizeof(count));
    }
    bool is_set() const { return raised_; }
    int descriptor() const { return descriptor_; }

  private:
    std::atomic<bool> raised_ = false;
    int descriptor_;
};

enum class waited { ready, timeout, interrupted, nudged };

waited wait_for(int descriptor, short events, clock::time_point until, wake_up* wake) {
    while (true) {
        if (wake != nullptr && wake->is_set()) return waited::interrupted;
        int timeout_ms = -1;
        if (until != forever) {
            const auto left = std::chrono::ceil<std::chrono::milliseconds>(until - clock::now());
            timeout_ms = static_cast<int>(std::max<std::int64_t>(left.count(), 0));
        }
        pollfd waits[] = {{descriptor, events, 0},
                          {wake == nullptr ? -1 : wake->descriptor(), POLLIN, 0}};
        const auto ready = ::poll(waits, 2, timeout_ms);
        if (ready == 0) return waited::timeout;
        if (ready > 0 && waits[0].revents != 0) return waited::ready;
        if (ready > 0 && wake != nullptr && !wake->is_set()) {
            wake->take_nudges();
            return waited::nudged;
        }
    }
}

}  // namespace

struct rows::state {
    result_pointer result;
};

rows::rows() = default;
rows::rows(rows&&) noexcept = default;
rows& rows::operator=(rows&&) noexcept = default;
rows::~rows() = default;

std::size_t rows::size() const {
    return state_ ? static_cast<std::size_t>(PQntuples(state_->result.get())) : 0;
}

std::string_view rows::text(std::size_t row, std::size_t column) const {
    if (row >= size() || column >= static_cast<std::size_t>(PQnfields(state_->result.get())))
        return {};
    const auto* result = state_->result.get();
    const auto line = static_cast<int>(row);
    const auto field = static_cast<int>(column);
    return {PQgetvalue(result, line, field),
            static_cast<std::size_t>(PQgetlength(result, line, field))};
}

rows::origin rows::origin_of(std::size_t column) const {
    if (!state_) return {};
    const auto* result = state_->result.get();
    const auto field = static_cast<int>(column);
    return {.table = PQftable(result, field),
            .number = PQftablecol(result, field),
            .type = PQftype(result, field)};
}

struct connection::state {
    session_pointer session;
    server_place place;
    std::vector<std::string> secrets;
    wake_up wake;
    // While a query waits.
    const patience* with = nullptr;
    clock::time_point look_at = forever;
    std::unique_ptr<char, freed> message;  // of the last receive() or next_copy_row()
    std::string skipped_publication;       // what the server warned of

    int socket() const { return PQsocket(session.get()); }

    database_error broken() const {
        if (wake.is_set()) return interrupted_error();
        return failure_of(PQerrorMessage(session.get()), secrets);
    }
    database_error error_of(const PGresult* result) const {
        const auto* sqlstate = PQresultErrorField(result, PG_DIAG_SQLSTATE);
        if (sqlstate == nullptr) return failure_of(PQresultErrorMessage(result), secrets);
        std::string text;
        const std::pair<int, const char*> parts[] = {{PG_DIAG_MESSAGE_PRIMARY, ""},
                                                     {PG_DIAG_MESSAGE_DETAIL, "; detail: "},
                                                     {PG_DIAG_MESSAGE_HINT, "; hint: "}};
        for (const auto& [field, before] : parts) {
            if (const auto* part = PQresultErrorField(result, field); part != nullptr)
                text.append(before).append(part);
        }
        // The planner inlines the SQL functions of a table's indexes for any query on the table.
        const auto* context = PQresultErrorField(result, PG_DIAG_CONTEXT);
        if (context != nullptr && std::string_view(context).contains("during inlining")) {
            text.append("; context: ").append(context);
            text += "; if that function needs a search_path, give it one with ALTER FUNCTION";
        }
        return failure_of_statement(sqlstate, text, secrets);
    }

    // All that was sent is on its way; what comes meanwhile is taken.
    database_result<void> flush(clock::time_point until) {
        while (true) {
            const auto left = PQflush(session.get());
            if (left == 0) return {};
            if (left < 0) return std::unexpected(broken());
            const auto is = wait_for(socket(), POLLIN | POLLOUT, until, &wake);
            if (is == waited::interrupted) return std::unexpected(interrupted_error());
            if (is == waited::timeout)
                return std::unexpected(database_error{
                    .text = "timed out sending data to the server", .retriable = true});
            if (PQconsumeInput(session.get()) == 0) return std::unexpected(broken());
        }
    }
    database_result<result_pointer> next_result() {
        while (PQisBusy(session.get()) != 0) {
            const auto is = wait_for(socket(), POLLIN, look_at, &wake);
            if (is == waited::interrupted) return std::unexpected(interrupted_error());
            if (is == waited::timeout) {
                look_at = clock::now() + with->meanwhile();
                continue;
            }
            if (PQconsumeInput(session.get()) == 0) return std::unexpected(broken());
        }
        return result_pointer(PQgetResult(session.get()));
    }
    // The results of what was sent, to the last one: that one, or the first error.
    database_result<result_pointer> last_result() {
        if (auto sent = flush(forever); !sent) return std::unexpected(sent.error());
        result_pointer last;
        std::optional<database_error> failed;
        while (true) {
            auto next = next_result();
            if (!next) return std::unexpected(next.error());
            if (!*next) break;
            const auto status = PQresultStatus(next->get());
            if (status == PGRES_FATAL_ERROR || status == PGRES_BAD_RESPONSE) {
                if (!failed) failed = error_of(next->get());
                if (PQstatus(session.get()) == CONNECTION_BAD) break;
                continue;
            }
            last = std::move(*next);
            if (status == PGRES_COPY_OUT || status == PGRES_COPY_BOTH || status == PGRES_COPY_IN)
                break;
        }
        if (failed) return std::unexpected(*failed);
        return last;
    }
    database_result<void> begin_copy(const std::string& sql, ExecStatusType expected) {
        message.reset();
        if (PQsendQuery(session.get(), sql.c_str()) == 0) return std::unexpected(broken());
        auto began = last_result();
        if (!began) return std::unexpected(began.error());
        if (PQresultStatus(began->get()) == expected) return {};
        return std::unexpected(database_error{.text = "the server did not start COPY"});
    }
    // The next message of a COPY: empty when none came in time, nothing at the end.
    database_result<std::optional<std::string_view>> next_message(
        std::chrono::milliseconds timeout) {
        const bool patient = timeout == std::chrono::milliseconds::max();
        auto until = forever;
        for (bool read = false;; read = true) {
            char* bytes = nullptr;
            const auto size = PQgetCopyData(session.get(), &bytes, 1);
            if (size > 0) {
                message.reset(bytes);
                return std::string_view(bytes, static_cast<std::size_t>(size));
            }
            if (size < -1) return std::unexpected(broken());
            if (size == -1) {
                if (auto ended = last_result(); !ended) return std::unexpected(ended.error());
                return std::nullopt;
            }
            if (read) {
                if (timeout == std::chrono::milliseconds(0)) return std::string_view();
                if (until == forever && !patient) until = clock::now() + timeout;
                const auto is = wait_for(socket(), POLLIN, until, &wake);
                if (is == waited::interrupted) return std::unexpected(interrupted_error());
                if (is == waited::timeout) return std::string_view();
                if (is == waited::nudged && !patient) return std::string_view();
            }
            // First without waiting: the bytes may be there already, or in TLS's buffer.
            if (PQconsumeInput(session.get()) == 0) return std::unexpected(broken());
        }
    }
};

connection::connection(std::unique_ptr<state> state) : state_(std::move(state)) {}
connection::~connection() = default;

// All other notices are dropped.
void connection::note_skipped(void* to, const pg_result* notice) {
    const auto* sqlstate = PQresultErrorField(notice, PG_DIAG_SQLSTATE);
    const auto* text = PQresultErrorField(notice, PG_DIAG_MESSAGE_PRIMARY);
    const bool is_it = sqlstate != nullptr && text != nullptr &&
                       std::string_view(sqlstate) == "55000" &&
                       std::string_view(text).contains("publication");
    if (is_it) static_cast<state*>(to)->skipped_publication = text;
}

database_result<std::unique_ptr<connection>> connection::open(const connection_options& options) {
    auto opened = open_session(options);
    if (!opened) return std::unexpected(std::move(opened.error()));
    auto made = std::make_unique<state>();
    made->session = std::move(opened->session);
    made->place = std::move(opened->place);
    made->secrets = std::move(opened->secrets);
    PQsetNoticeReceiver(made->session.get(), note_skipped, made.get());
    std::unique_ptr<connection> out(new connection(std::move(made)));
    const auto settings = std::string(session) + "; " + session_limits(options);
    if (auto set = out->query(settings); !set) return std::unexpected(set.error());
    if (options.replication) return out;
    for (const auto& each : options.initial_statements) {
        if (auto ran = out->query(each); !ran) {
            ran.error().text.insert(0, "database.initial.statements: ");
            return std::unexpected(std::move(ran.error()));
        }
    }
    return out;
}

database_result<rows> connection::query(const std::string& sql) {
    if (PQsendQuery(state_->session.get(), sql.c_str()) == 0)
        return std::unexpected(state_->broken());
    auto last = state_->last_result();
    if (!last) return std::unexpected(last.error());
    rows out;
    out.state_ = std::make_unique<rows::state>(std::move(*last));
    return out;
}

database_result<rows> connection::query(const std::string& sql, const patience& with) {
    state_->with = &with;
    state_->look_at = clock::now() + with.first;
    auto out = query(sql);
    state_->look_at = forever;
    state_->with = nullptr;
    return out;
}

pg_conn* connection::handle() const {
    return state_->session.get();
}

database_error connection::last_error() const {
    return state_->broken();
}

database_error connection::error_of(const pg_result* result) const {
    return state_->error_of(result);
}

database_error connection::error_from(std::string_view message) const {
    return {.text = one_line(message, state_->secrets)};
}

std::int32_t connection::server_version() const {
    return PQserverVersion(state_->session.get());
}

const server_place& connection::place() const {
    return state_->place;
}

std::int32_t connection::process() const {
    return PQbackendPID(state_->session.get());
}

std::string connection::identifier(std::string_view name) {
    std::string out = "\"";
    for (const auto each : name) {
        if (each == '"') out += '"';
        if (each != '\0') out += each;
    }
    return out + '"';
}

std::string connection::literal(std::string_view text) {
    // With standard_conforming_strings, which every session has, a backslash is a backslash.
    std::string out = "'";
    for (const auto each : text) {
        if (each == '\'') out += '\'';
        if (each != '\0') out += each;
    }
    return out + '\'';
}

database_result<void> connection::start_copy_out(const std::string& sql) {
    return state_->begin_copy(sql, PGRES_COPY_OUT);
}

database_result<std::optional<std::string_view>> connection::next_copy_row() {
    return state_->next_message(std::chrono::milliseconds::max());
}

database_result<void> connection::start_replication(const std::string& command) {
    return state_->begin_copy(command, PGRES_COPY_BOTH);
}

database_result<std::string_view> connection::receive(std::chrono::milliseconds timeout) {
    auto next = state_->next_message(timeout);
    if (!state_->skipped_publication.empty())
        return std::unexpected(database_error{.sqlstate = std::string(sqlstate_of_no_publication),
                                              .text = state_->skipped_publication});
    if (!next) return std::unexpected(next.error());
    if (*next) return **next;
    return std::unexpected(
        database_error{.text = "the server ended the stream", .retriable = true});
}

database_result<void> connection::send(std::string_view message) {
    if (PQputCopyData(state_->session.get(), message.data(), static_cast<int>(message.size())) != 1)
        return std::unexpected(state_->broken());
    return state_->flush(clock::now() + std::chrono::seconds(10));
}

void connection::interrupt() {
    state_->wake.set();
}

void connection::nudge() {
    state_->wake.nudge();
}

void connection::hang_up() {
    state_->session.reset();
}

}  // namespace weir::connectors::postgres
