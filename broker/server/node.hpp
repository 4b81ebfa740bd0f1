// node: wires the parts of a broker together and runs them. To embed a broker:
//
//   weir::config::settings written;                       // nothing set: the defaults
//   written.values["listeners"] = {"PLAINTEXT://127.0.0.1:0", "example"};
//   auto config = weir::config::make_broker_config(written);
//   auto node = weir::broker::node::start(config);
//   ... (*node)->port() ...
//   (*node)->stop();                                      // or let it go out of scope
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/metrics.hpp"
#include "broker/server/job_survey.hpp"
#include "broker/server/status_check.hpp"
#include "config/broker_config.hpp"

namespace weir::broker {
namespace security {
class acl_set;
}  // namespace security

struct node_options {
    // Called once when clients can connect, from a thread of the node.
    std::function<void(std::uint16_t port)> on_ready;
    // The command that runs the node ("weir run shop.toml") and the option that sets its data
    // directory. Both appear in the error of a second process that opens the directory.
    std::string program = "another broker";
    std::string directory_option = "log.dirs";
    // Polled while start() waits for other nodes; start() fails when it returns true.
    std::function<bool()> is_cancelled;
    // Where the status pages are served only while start() waits for other nodes.
    std::optional<config::listener> startup_pages = {};
    // Whether clients in this process need own_access(). A secured node that runs alone then opens
    // a private listener, on which they may do everything.
    bool has_own_clients = false;
    // Returns the body of an http or https URL, for sasl.oauthbearer.jwks.endpoint.url. It runs on
    // a separate thread, and stop() waits for it.
    std::function<std::expected<std::string, std::string>(const std::string& url)> fetch_url = {};
    // Replaces fetch_url. `authorities` is the PEM text of the trust store for the JWKS, or empty
    // if the system's authorities apply.
    std::function<std::expected<std::string, std::string>(const std::string& url,
                                                          const std::string& authorities)>
        fetch_url_trusting = {};
};

struct client_access {
    std::string bootstrap;
    std::vector<std::pair<std::string, std::string>> settings;  // may contain passwords
};

class node {
  public:
    // Formats or recovers the data directory, and blocks until clients can connect. In a cluster,
    // that needs a majority of the voters. The error message says what to do.
    static std::expected<std::unique_ptr<node>, std::string> start(config::broker_config config,
                                                                   node_options options = {});
    // Stops.
    ~node();
    node(const node&) = delete;
    node& operator=(const node&) = delete;

    // The port of the first listener for clients; 0 on a node that is only a controller.
    std::uint16_t port() const;
    // How clients in this process connect: to the private listener, or with the nodes' own login.
    const client_access& own_access() const;
    const std::string& cluster_id() const;
    // The port of /metrics; 0 when there is none.
    std::uint16_t metrics_port() const;
    // The content of /metrics. Blocks until all shards have answered, so do not call it from the
    // node's threads or during stop().
    std::vector<base::metric_family> metrics() const;
    // Lists the logs that cannot be written, and what else fails the check; empty if nothing does.
    // Blocks like metrics().
    std::string trouble(status_check check = status_check::health) const;
    // Lasting problems that fail no check, one line each. Blocks like metrics().
    std::vector<std::string> problems() const;
    // Applies the users and super users of `next`, and closes the connections of users whose
    // password no longer works. Changes nothing and returns the reason if another setting differs.
    // Blocks like metrics(); only one thread may call it.
    std::expected<void, std::string> reload_users(const config::broker_config& next);
    // Whether other nodes can be part of this node's cluster.
    bool is_clustered() const;
    // Offers to run the named jobs, instead of those named before. False if the controller has not
    // stored that.
    bool offer_jobs(std::vector<std::string> names);
    // The offered jobs that this node has to run now. Each job belongs to one of the live brokers
    // that offer it. A node that has lost contact with the controller has none.
    std::vector<std::string> assigned_jobs() const;
    // Whether another broker offers the job, or did when it stopped.
    bool is_offered_by_others(const std::string& job) const;
    // For a program that assigns the jobs itself among the brokers that offer the job `marker`.
    job_survey survey_jobs(const std::string& marker) const;
    // Of the topic's first partition; 0 if the topic does not exist.
    std::int32_t replica_count(const std::string& topic) const;
    // Null if there is no TLS, no SASL and no authorizer.
    const config::security_config* security_settings() const;
    // The ACLs that this node knows now; null after stop(). Blocks like metrics().
    std::shared_ptr<const security::acl_set> acls() const;
    // Hands over its partitions, finishes running requests, syncs and marks a clean shutdown. May
    // be called more than once.
    void stop();

  private:
    struct parts;
    explicit node(std::unique_ptr<parts> inside);
    std::unique_ptr<parts> parts_;
};

}  // namespace weir::broker
