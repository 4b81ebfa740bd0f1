// Answers the requests that other nodes send to the metadata quorum. Runs on the quorum's shard.
#pragma once

#include <vector>

#include "broker/protocol/declarations.hpp"
#include "broker/raft/quorum.hpp"

namespace weir::broker::raft {

protocol::vote_response answer(quorum& of, const protocol::vote_request& request);
protocol::begin_quorum_epoch_response answer(quorum& of,
                                             const protocol::begin_quorum_epoch_request& request);
protocol::end_quorum_epoch_response answer(quorum& of,
                                           const protocol::end_quorum_epoch_request& request);
protocol::update_raft_voter_response answer(quorum& of,
                                            const protocol::update_raft_voter_request& request);
protocol::describe_quorum_response answer(quorum& of,
                                          const protocol::describe_quorum_request& request);

// The records of these two responses are the file slices that they add to `slices`.
protocol::fetch_snapshot_response answer(quorum& of,
                                         const protocol::fetch_snapshot_request& request,
                                         std::vector<io::file_slice>& slices);
// Waits for news, but not once `is_ending` is set.
io::task<protocol::fetch_response> answer(quorum& of, protocol::fetch_request request,
                                          std::vector<io::file_slice>& slices,
                                          const bool& is_ending);

}  // namespace weir::broker::raft
