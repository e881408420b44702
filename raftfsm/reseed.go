package raftfsm

import "net/http"

// serveReseed drops the start of the log, so that a member which rejoins empty
// receives a copy of this database. Replaying the log would not reproduce a
// database that has diverged from it.
func (n *Node) serveReseed(w http.ResponseWriter, _ *http.Request) {
	first, err := n.logs.FirstIndex()
	if err == nil && first == 1 {
		keep := n.raft.LastIndex() - 1
		_, err = n.compact(logLimits{least: keep, most: keep})
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	}
}
