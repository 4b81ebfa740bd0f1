#include "connectors/mysql/server/session.hpp"

#include <errmsg.h>
#include <fcntl.h>
#include <mysql.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <system_error>

#include "connectors/mysql/model/bytes.hpp"

// libmariadb exports this, but Debian does not install its header.
extern "C" int ma_pvio_register_callback(char adds, void (*callback)(int mode, MYSQL* handle,
                                                                     const unsigned char* bytes,
                                                                     std::size_t size));

namespace weir::connectors::mysql {
namespace {

constexpr unsigned connect_timeout_s = 5;
constexpr unsigned long packet_bytes_max = (1UL << 30U) + 4096;

// A paused reader must not be disconnected. Keys are sorted by their whole length.
constexpr std::string_view session_settings =
    "SET NAMES utf8mb4, character_set_results = NULL, time_zone = '+00:00', sql_mode = "
    "'ALLOW_INVALID_DATES', "
    "autocommit = 1, completion_type = 'NO_CHAIN', "
    "sql_quote_show_create = 1, sql_select_limit = 18446744073709551615, sql_big_selects = 1, "
    "lock_wait_timeout = 10, "
    "net_write_timeout = 2147483, wait_timeout = 2147483, max_sort_length = 65536, "
    "sort_buffer_size "
    "= 4194304, ";

// An answer from the query cache would not lock the table.
constexpr const char* mariadb_settings = "max_statement_time = 0, query_cache_type = OFF";

using result_set = std::unique_ptr<MYSQL_RES, decltype(&mysql_free_result)>;

// Of the login that this thread has under way.
thread_local bool requires_tls = false;
thread_local bool lacks_tls = false;               // by the server's greeting
thread_local std::optional<std::string> greeting;  // until it is complete

// Returns nothing until the server's first packet is complete.
std::optional<bool> offers_tls(std::string_view received) {
    constexpr std::uint8_t error_packet = 0xff;
    constexpr std::size_t before_capabilities = 14;  // after the text of the version
    byte_reader header(received);
    const auto size = header.little(3);
    header.byte();
    const auto packet = header.take(size);
    if (header.has_failed()) return std::nullopt;
    // The library reports that error, and sends nothing.
    if (packet.starts_with(static_cast<char>(error_packet))) return true;
    byte_reader fields(packet.substr(std::min(packet.find('\0'), packet.size())));
    fields.take(before_capabilities);
    return (fields.little(2) & CLIENT_SSL) != 0;
}

// Called after each read and write. If the server offers no TLS, the library would log in without
// it, and send the password as if the connection were encrypted.
void guard_password(int, MYSQL* handle, const unsigned char* bytes, std::size_t size) {
    if (!greeting || static_cast<std::ptrdiff_t>(size) <= 0) return;
    const auto has_tls = offers_tls(greeting->append(reinterpret_cast<const char*>(bytes), size));
    if (!has_tls) return;
    greeting.reset();
    if (*has_tls) return;
    lacks_tls = true;
    handle->options.use_ssl = 0;
    if (requires_tls) ::shutdown(mysql_get_socket(handle), SHUT_RDWR);
}

void set_login_options(MYSQL* handle, const connection_settings& login, unsigned timeout_s) {
    const unsigned protocol = MYSQL_PROTOCOL_TCP;
    const unsigned off = 0;
    const char on = 1;
    mysql_options(handle, MYSQL_OPT_PROTOCOL, &protocol);
    mysql_options(handle, MYSQL_OPT_LOCAL_INFILE, &off);
    mysql_options(handle, MYSQL_OPT_RECONNECT, &off);
    mysql_options(handle, MYSQL_OPT_CONNECT_TIMEOUT, &connect_timeout_s);
    if (timeout_s > 0) mysql_options(handle, MYSQL_OPT_READ_TIMEOUT, &timeout_s);
    if (timeout_s > 0) mysql_options(handle, MYSQL_OPT_WRITE_TIMEOUT, &timeout_s);
    mysql_options(handle, MYSQL_OPT_MAX_ALLOWED_PACKET, &packet_bytes_max);
    mysql_options(handle, MYSQL_SET_CHARSET_NAME, "utf8mb4");
    mysql_options4(handle, MYSQL_OPT_CONNECT_ATTR_ADD, "program_name", "weir");
    // Only a verified server may ask for the password in clear text.
    if (login.tls < tls_mode::verify_ca)
        mysql_options(handle, MARIADB_OPT_RESTRICTED_AUTH,
                      "mysql_native_password,caching_sha2_password,sha256_password,client_ed25519");
    if (login.tls == tls_mode::disabled) return;
    mysql_options(handle, MYSQL_OPT_SSL_ENFORCE, &on);
    if (login.tls == tls_mode::verify_identity)
        mysql_options(handle, MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &on);
    // With an authority, the library verifies the certificate's chain.
    if (!login.authority_file.empty())
        mysql_options(handle, MYSQL_OPT_SSL_CA, login.authority_file.c_str());
    if (!login.certificate_file.empty())
        mysql_options(handle, MYSQL_OPT_SSL_CERT, login.certificate_file.c_str());
    if (!login.key_file.empty()) mysql_options(handle, MYSQL_OPT_SSL_KEY, login.key_file.c_str());
}

// The library's TLS errors name no file.
std::string tls_files_text(const connection_settings& login) {
    const std::pair<std::string_view, const std::string&> files[] = {
        {"ssl-ca", login.authority_file},
        {"ssl-cert", login.certificate_file},
        {"ssl-key", login.key_file}};
    std::string out;
    for (const auto& [parameter, path] : files) {
        if (path.empty()) continue;
        out.append("; ").append(parameter).append(" is ").append(path);
        if (::access(path.c_str(), R_OK) != 0)
            out.append(", which cannot be read: ").append(std::generic_category().message(errno));
    }
    return out;
}

// Notices a dead peer within a minute, also during a query without a timeout.
void keep_alive(int socket) {
    const auto set = [&](int level, int name, int value) {
        ::setsockopt(socket, level, name, &value, sizeof value);
    };
    set(SOL_SOCKET, SO_KEEPALIVE, 1);
    set(IPPROTO_TCP, TCP_KEEPIDLE, 30);
    set(IPPROTO_TCP, TCP_KEEPINTVL, 10);
    set(IPPROTO_TCP, TCP_KEEPCNT, 3);
}

std::string quoted_with(std::string_view text, char quote, std::string_view doubled) {
    std::string out(1, quote);
    for (const char each : text)
        out.append(doubled.contains(each) ? 2 : 1, each);
    return out + quote;
}

}  // namespace

std::string quoted_name(std::string_view name) {
    return quoted_with(name, '`', "`");
}

std::string quoted_name(const table_name& name) {
    return quoted_name(name.database) + "." + quoted_name(name.table);
}

std::string quoted_text(std::string_view text) {
    return quoted_with(text, '\'', "'\\");
}

struct session::state {
    std::unique_ptr<MYSQL, decltype(&mysql_close)> handle = {nullptr, mysql_close};
    server_address address;
    // A duplicate for interrupt(), because the library closes its own after an error.
    int socket = -1;

    ~state() {
        if (socket >= 0) ::close(socket);
    }
    std::unexpected<error> failure() const {
        return std::unexpected(error{address.text() + ": " + mysql_error(handle.get()),
                                     error_kind::temporary, mysql_errno(handle.get())});
    }
    result<result_set> start(const std::string& sql) const {
        if (mysql_real_query(handle.get(), sql.data(), sql.size()) != 0) return failure();
        result_set rows(mysql_use_result(handle.get()), mysql_free_result);
        if (!rows && mysql_errno(handle.get()) != 0) return failure();
        return rows;
    }
};

session::session(std::unique_ptr<state> opened) : state_(std::move(opened)) {}

session::~session() = default;

result<std::unique_ptr<session>> session::open(const connection_settings& login,
                                               const server_address& address,
                                               std::chrono::seconds timeout) {
    // The library's own initialization is not thread safe.
    static const bool is_ready = mysql_library_init(0, nullptr, nullptr) == 0 &&
                                 ma_pvio_register_callback(1, guard_password) == 0;
    auto opened = std::make_unique<state>();
    opened->address = address;
    if (is_ready) opened->handle.reset(mysql_init(nullptr));
    auto* const handle = opened->handle.get();
    if (handle == nullptr) return fail("cannot initialize libmariadb", error_kind::temporary);
    set_login_options(handle, login, static_cast<unsigned>(timeout.count()));
    requires_tls = login.tls >= tls_mode::required;
    lacks_tls = false;
    greeting.emplace();
    const bool is_connected =
        mysql_real_connect(handle, address.host.c_str(), login.user.c_str(), login.password.c_str(),
                           nullptr, address.port, nullptr, CLIENT_REMEMBER_OPTIONS) != nullptr;
    greeting.reset();
    if (requires_tls && (is_connected ? mysql_get_ssl_cipher(handle) == nullptr : lacks_tls))
        return fail(address.text() + ": the server does not offer TLS, which ssl-mode requires",
                    error_kind::temporary);
    if (!is_connected) {
        auto failed = opened->failure();
        if (failed.error().code == CR_SSL_CONNECTION_ERROR)
            failed.error().text += tls_files_text(login);
        return failed;
    }
    opened->socket = ::fcntl(mysql_get_socket(handle), F_DUPFD_CLOEXEC, 0);
    if (opened->socket < 0)
        return fail("no file descriptor is left for a connection", error_kind::temporary);
    keep_alive(opened->socket);
    std::unique_ptr<session> out(new session(std::move(opened)));
    auto done = out->execute(std::string(session_settings) +
                             (out->is_mariadb() ? mariadb_settings : "max_execution_time = 0"));
    if (done)
        done = out->execute("SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ, READ ONLY");
    if (!done) return pass(done);
    // The binlog has a generated primary key even if the catalog hides it. Some forks of MySQL lack
    // this variable.
    if (!out->is_mariadb() && out->version() >= 80030)
        (void)out->execute("SET SESSION show_gipk_in_create_table_and_information_schema = ON");
    return out;
}

const server_address& session::address() const {
    return state_->address;
}

bool session::is_mariadb() const {
    return mariadb_connection(state_->handle.get()) != 0;
}

unsigned long session::version() const {
    return mysql_get_server_version(state_->handle.get());
}

bool session::has_input() const {
    int size = 0;
    return ::ioctl(state_->socket, FIONREAD, &size) == 0 && size > 0;
}

void session::interrupt() const {
    ::shutdown(state_->socket, SHUT_RDWR);
}

result<> session::execute(const std::string& sql) {
    return for_each_row(sql, [](auto) { return true; });
}

result<session::text_rows> session::query(const std::string& sql) {
    text_rows out;
    const auto done = for_each_row(sql, [&](std::span<const std::string_view> row) {
        out.emplace_back(row.begin(), row.end());
        return true;
    });
    if (!done) return pass(done);
    return out;
}

result<std::vector<std::pair<std::string, std::string>>> session::query_named(
    const std::string& sql) {
    const auto rows = state_->start(sql);
    if (!rows) return pass(rows);
    std::vector<std::pair<std::string, std::string>> out;
    while (auto* const row = *rows ? mysql_fetch_row(rows->get()) : nullptr) {
        for (unsigned index = 0; index < mysql_num_fields(rows->get()); ++index)
            out.emplace_back(mysql_fetch_field_direct(rows->get(), index)->name,
                             row[index] == nullptr ? "" : row[index]);
    }
    if (mysql_errno(state_->handle.get()) != 0) return state_->failure();
    return out;
}

result<> session::for_each_row(const std::string& sql, const row_visitor& visit) {
    const auto rows = state_->start(sql);
    if (!rows) return pass(rows);
    if (!*rows) return {};
    std::vector<std::string_view> values(mysql_num_fields(rows->get()));
    while (auto* const row = mysql_fetch_row(rows->get())) {
        const auto* const sizes = mysql_fetch_lengths(rows->get());
        for (std::size_t index = 0; index < values.size(); ++index)
            values[index] = row[index] == nullptr ? std::string_view()
                                                  : std::string_view(row[index], sizes[index]);
        if (visit(values)) continue;
        // Otherwise the library would read all remaining rows.
        interrupt();
        return fail("the query was abandoned", error_kind::temporary);
    }
    if (mysql_errno(state_->handle.get()) != 0) return state_->failure();
    return {};
}

result<> session::request_binlog(bool by_gtid_set, std::string_view request) {
    constexpr int binlog_dump_gtid = 0x1e;
    const auto command =
        by_gtid_set ? static_cast<enum_server_command>(binlog_dump_gtid) : COM_BINLOG_DUMP;
    auto* const handle = state_->handle.get();
    if (handle->methods->db_command(handle, command, request.begin(), request.size(), 1, nullptr) !=
        0)
        return state_->failure();
    return {};
}

result<std::string_view> session::next_event() {
    auto* const handle = state_->handle.get();
    const auto size = mysql_net_read_packet(handle);
    if (size == packet_error || size == 0) return state_->failure();
    const std::string_view packet(reinterpret_cast<const char*>(handle->net.read_pos), size);
    return packet.front() == 0 ? packet.substr(1) : std::string_view();
}

}  // namespace weir::connectors::mysql
