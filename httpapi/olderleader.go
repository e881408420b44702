package httpapi

import (
	"encoding/json"
	"net/http"
	"slices"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
)

// leaderReply passes on the leader's reply to a forwarded change, but holds back that to an invalid request.
type leaderReply struct {
	http.ResponseWriter
	isRefusal bool
	refusal   []byte
}

// Unwrap is for [http.ResponseController].
func (w *leaderReply) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (w *leaderReply) WriteHeader(status int) {
	w.isRefusal = status == http.StatusUnprocessableEntity
	if !w.isRefusal {
		w.ResponseWriter.WriteHeader(status)
	}
}

func (w *leaderReply) Write(b []byte) (int, error) {
	if !w.isRefusal {
		return w.ResponseWriter.Write(b)
	}
	w.refusal = append(w.refusal, b...)
	return len(b), nil
}

// sendRefusal sends what a reply has held back. During a rolling upgrade, this manager's console and documents
// describe fields that the leader does not know. Its refusal of one then names it as the manager to upgrade.
func (a *API) sendRefusal(r *http.Request, reply *leaderReply) {
	if !reply.isRefusal {
		return
	}
	w := reply.ResponseWriter
	var p Problem
	_ = json.Unmarshal(reply.refusal, &p) // any other reply stays as it is
	if field := fieldOfAnotherSchema(p.Fact); field != nil {
		if leader, isOlder := a.olderLeader(r); isOlder {
			p.Fact = clusterfact.LeaderIsOlder.New(leader.Member, leader.Local.Version, field)
			p.Detail, p.Action, p.Errors = fact.Statement(p.Fact), fact.Advice(p.Fact), nil
			w.Header().Del("Content-Length")
			writeProblem(w, r, &p)
			return
		}
	}
	w.WriteHeader(http.StatusUnprocessableEntity)
	_, _ = w.Write(reply.refusal) // the client is gone if this fails
}

// olderLeader returns the leader, and whether it is known to run an earlier release than this manager.
func (a *API) olderLeader(r *http.Request) (leader futago.MemberStatus, isOlder bool) {
	status, _ := a.o.Services.Cluster.Status(r.Context()) // without it, the refusal stays as it is
	i := slices.IndexFunc(status.Members, func(m futago.MemberStatus) bool { return m.Member == status.Leader })
	if i < 0 {
		return leader, false
	}
	leader = status.Members[i]
	return leader, leader.Reachable && leader.Local.Supports < clusterversion.Supported
}

// fieldOfAnotherSchema returns the first mistake of a refusal that is an unknown or missing field or parameter, or nil.
func fieldOfAnotherSchema(refusal *futago.Fact) *futago.Fact {
	for _, field := range fact.FindAll(refusal, inputfact.InField) {
		violation := inputfact.Violation(fact.Text(field.Cause)) // 0.8.0 has no code for an unknown parameter
		if fact.Is(violation, inputfact.UnexpectedProperty, inputfact.MissingProperty, inputfact.UnknownParameter) {
			return inputfact.InField.New(fact.Arg(field, "field"), violation)
		}
	}
	return nil
}
