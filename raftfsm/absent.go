package raftfsm

import (
	"context"
	"log/slog"
	"net/http"
	"sync"

	"github.com/futago/futago/internal/cluster/link"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
)

// Listen opens the member link of a manager.
func Listen(ctx context.Context, address string, node member.Node, keys *member.Keys, log *slog.Logger) (*link.Link, error) {
	members := map[futago.MemberID]string{}
	for m, a := range node.Members {
		members[m] = a.Cluster
	}
	l, err := link.Listen(ctx, link.Options{
		Address: address, Node: node, Keys: keys, Members: members, Logger: log, Protocols: []string{link.Raft, link.Traps, link.Requests},
	})
	if err != nil {
		return nil, futago.Errorf(futago.CodeUnavailable, "cannot listen on cluster address %s", address).
			WithAction("check cluster_listen in the configuration, and what else holds that port (ss -ltnp)").Wrap(err)
	}
	return l, nil
}

// Absent answers on the member link while this member has no Node, until ctx
// ends: hello says why, so that the others can tell an operator. Raft and trap
// connections are closed at once, for nobody would ever serve them. It may run on
// while a Node opens, and must end then: each takes what comes from the other.
func Absent(ctx context.Context, l *link.Link, hello func() Hello) error {
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+helloPath, func(w http.ResponseWriter, _ *http.Request) { writeJSON(w, hello()) })
	mux.HandleFunc("POST "+proposePath, func(w http.ResponseWriter, _ *http.Request) {
		// Certainly not taken, which the sender may rely on.
		writeJSON(w, proposeResponse{Error: link.ErrorOf(futago.Errorf(futago.CodeUnavailable, "member %s does not take part now", hello().Member))})
	})
	var wg sync.WaitGroup
	defer wg.Wait()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	wg.Go(func() { l.TurnAway(ctx, link.Raft) })
	wg.Go(func() { l.TurnAway(ctx, link.Traps) })
	return l.ServeHTTP(ctx, mux)
}

// Ask gets another member's Hello without a Node of this one's.
func Ask(ctx context.Context, d *link.Dialer, m futago.MemberID) (Hello, error) {
	p := &peer{member: m, client: d.Client(m)}
	defer p.client.CloseIdleConnections()
	var h Hello
	err := p.call(ctx, http.MethodGet, helloPath, nil, &h)
	return h, err
}
