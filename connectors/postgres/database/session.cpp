#include "connectors/postgres/database/session.hpp"

#include <fcntl.h>
#include <libpq-events.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <map>
#include <mutex>
// libpqxx 6 includes <ciso646>, of which GCC warns.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wcpp"
#include <pqxx/basic_connection>
#pragma GCC diagnostic pop
#include <pqxx/connectionpolicy>
#include <pqxx/nontransaction>
#include <pqxx/tablewriter>
#include <system_error>
#include <utility>

#include "connectors/postgres/database/failure.hpp"

namespace weir::connectors::postgres {
namespace {

constexpr std::size_t prepared_statements_max = 1000;

// Gives libpqxx a handle that is already open. The handle's owner closes it.
class adoption_policy : public pqxx::connectionpolicy {
  public:
    explicit adoption_policy(handle opened) : connectionpolicy(""), opened_(opened) {}
    handle do_startconnect(handle) override { return opened_; }
    handle do_disconnect(handle) noexcept override { return nullptr; }

  private:
    handle opened_;
};

class adopted_connection : public pqxx::connection_base {
  public:
    explicit adopted_connection(adoption_policy& policy) : connection_base(policy) {
        init();
        // A new connection would silently lack the settings and the transaction of this one.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
        inhibit_reactivation(true);
#pragma GCC diagnostic pop
    }
    ~adopted_connection() { close(); }
};

}  // namespace

struct named_row::result {
    pqxx::result rows;
};

std::optional<std::string_view> named_row::at(const char* column) const {
    try {
        const auto field = result_->rows[index_][column];
        if (field.is_null()) return std::nullopt;
        return std::string_view(field.c_str(), field.size());
    } catch (const pqxx::argument_error&) {
        return std::nullopt;
    }
}

struct sql_session::state {
    connection& link;
    adoption_policy policy;
    adopted_connection adopted;
    // One for the whole session, with BEGIN and COMMIT as statements. A new libpqxx transaction
    // first reads pending input, and so loses the error with which the server ended an idle
    // session. Its destructor also sends ROLLBACK, which could not be interrupted.
    pqxx::nontransaction work;
    std::optional<database_error> statement_error;  // the first of the current call
    std::map<std::string, std::string> prepared;    // names by SQL text
    bool prepares = true;

    std::mutex mutex;
    int socket = -1;  // a duplicate, because libpq closes its own when the connection breaks
    bool is_running = false;
    bool is_interrupted = false;

    explicit state(connection& opened)
        : link(opened), policy(opened.handle()), adopted(policy), work(adopted) {}
    ~state() {
        if (socket >= 0) ::close(socket);
    }

    // libpqxx 6.4 drops the SQLSTATE of 42501, 53300 and most of classes 08 and 40, and joins the
    // fields of a message. So errors are taken from libpq, which reports each result here.
    static int observe(PGEventId event, void* details, void* observer) noexcept {
        if (event != PGEVT_RESULTCREATE) return 1;
        const auto* result = static_cast<PGEventResultCreate*>(details)->result;
        auto& self = *static_cast<state*>(observer);
        if (PQresultStatus(result) == PGRES_FATAL_ERROR && !self.statement_error)
            self.statement_error = self.link.error_of(result);
        return 1;
    }

    // Returns false if the session was interrupted.
    bool set_running(bool running) {
        const std::scoped_lock lock(mutex);
        is_running = running && !is_interrupted;
        return !is_interrupted;
    }

    database_result<pqxx::result> send(const std::function<pqxx::result()>& call) {
        statement_error.reset();
        if (!adopted.is_open())
            return std::unexpected(failure_of("no connection to the server", {}));
        try {
            return call();
        } catch (const std::exception& thrown) {
            if (!adopted.is_open()) return std::unexpected(link.last_error());
            if (statement_error) return std::unexpected(*statement_error);
            return std::unexpected(link.error_from(thrown.what()));
        }
    }

    database_result<pqxx::result> run(const std::function<pqxx::result()>& call) {
        if (!set_running(true)) return std::unexpected(interrupted_error());
        auto result = send(call);
        if (!set_running(false) && !result) return std::unexpected(interrupted_error());
        return result;
    }

    database_result<pqxx::result> run(const std::string& sql, const parameter_list& parameters) {
        return run([&] {
            if (parameters.empty()) return work.exec(sql);
            return work.exec_params(sql, pqxx::prepare::make_dynamic_params(parameters));
        });
    }

    database_result<pqxx::result> run_prepared(const std::string& sql,
                                               const parameter_list& parameters) {
        if (!prepares || (prepared.size() >= prepared_statements_max && !prepared.contains(sql)))
            return run(sql, parameters);
        return run([&] {
            auto& name = prepared[sql];
            if (name.empty()) {
                name = "weir_" + std::to_string(prepared.size());
                adopted.prepare(name, sql);
            }
            return work.exec_prepared(name, pqxx::prepare::make_dynamic_params(parameters));
        });
    }

    static database_result<std::vector<named_row>> rows_of(
        const database_result<pqxx::result>& ran) {
        if (!ran) return std::unexpected(ran.error());
        const auto result = std::make_shared<const named_row::result>(*ran);
        std::vector<named_row> out(ran->size());
        for (std::size_t index = 0; index < out.size(); ++index) {
            out[index].result_ = result;
            out[index].index_ = index;
        }
        return out;
    }
};

sql_session::sql_session(std::unique_ptr<connection> opened)
    : connection_(std::move(opened)), state_(std::make_unique<state>(*connection_)) {}

sql_session::~sql_session() = default;

database_result<std::unique_ptr<sql_session>> sql_session::open(const connection_options& options) {
    auto opened = connection::open(options);
    if (!opened) return std::unexpected(std::move(opened.error()));
    auto* const handle = (*opened)->handle();
    std::unique_ptr<sql_session> out;
    try {
        out.reset(new sql_session(std::move(*opened)));
    } catch (const std::exception& thrown) {
        // No message of libpqxx at this point contains a part of the DSN.
        return std::unexpected(failure_of(thrown.what(), {}));
    }
    out->state_->socket = ::fcntl(PQsocket(handle), F_DUPFD_CLOEXEC, 0);
    if (out->state_->socket < 0)
        return std::unexpected(database_error{
            .text = "cannot duplicate the socket: " + std::generic_category().message(errno),
            .retriable = true});
    if (PQregisterEventProc(handle, state::observe, "weir", out->state_.get()) == 0)
        return std::unexpected(database_error{.text = "out of memory", .retriable = true});
    return out;
}

database_result<std::vector<named_row>> sql_session::query(const std::string& sql,
                                                           const parameter_list& parameters) {
    return state::rows_of(state_->run(sql, parameters));
}

database_result<std::vector<named_row>> sql_session::query_prepared(
    const std::string& sql, const parameter_list& parameters) {
    return state::rows_of(state_->run_prepared(sql, parameters));
}

database_result<std::size_t> sql_session::execute_prepared(const std::string& sql,
                                                           const parameter_list& parameters) {
    const auto ran = state_->run_prepared(sql, parameters);
    if (!ran) return std::unexpected(ran.error());
    return ran->affected_rows();
}

void sql_session::avoid_prepared_statements() {
    state_->prepares = false;
}

// stream_to takes only tuples of fixed types.
database_result<void> sql_session::copy_in(const std::string& target, const std::string& lines) {
    const auto ran = state_->run([&] {
        // libpqxx does not wait for a full socket.
        PQsetnonblocking(connection_->handle(), 0);
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
        pqxx::tablewriter writer(state_->work, target);
#pragma GCC diagnostic pop
        writer.write_raw_line(lines);
        writer.complete();
        return pqxx::result();
    });
    PQsetnonblocking(connection_->handle(), 1);
    if (!ran) return std::unexpected(ran.error());
    return {};
}

database_result<named_row> sql_session::query_row(const std::string& sql,
                                                  const parameter_list& parameters) {
    auto found = query(sql, parameters);
    if (!found) return std::unexpected(std::move(found.error()));
    if (found->size() != 1)
        return std::unexpected(database_error{.text = "the query returned no result"});
    return std::move(found->front());
}

database_result<void> sql_session::execute(const std::string& sql,
                                           const parameter_list& parameters) {
    const auto ran = state_->run(sql, parameters);
    if (!ran) return std::unexpected(ran.error());
    return {};
}

database_result<void> sql_session::begin(transaction_mode mode) {
    const bool reads = mode == transaction_mode::read_only_snapshot;
    return execute(reads ? "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY" : "BEGIN");
}

database_result<void> sql_session::commit() {
    // The server answers COMMIT in a failed transaction with a rollback, but not with an error.
    const bool has_failed = PQtransactionStatus(connection_->handle()) == PQTRANS_INERROR;
    auto ended = execute("COMMIT");
    if (!ended || !has_failed) return ended;
    return std::unexpected(database_error{
        .sqlstate = "25P02", .text = "the transaction was rolled back because a statement failed"});
}

database_result<void> sql_session::rollback() {
    return execute("ROLLBACK");
}

// libpqxx waits without a deadline, and a frozen server would not answer a cancel request. An idle
// session keeps its socket, so that it ends with the usual Terminate message.
void sql_session::interrupt() {
    connection_->interrupt();
    const std::scoped_lock lock(state_->mutex);
    state_->is_interrupted = true;
    if (state_->is_running) ::shutdown(state_->socket, SHUT_RDWR);
}

}  // namespace weir::connectors::postgres
