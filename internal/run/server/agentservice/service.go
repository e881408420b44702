// Package agentservice answers agents, and the requests about them and about nodes without one.
package agentservice

import (
	"context"
	"net/netip"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/serve"
	"github.com/futago/futago/internal/run/fleet"
	"github.com/futago/futago/internal/run/server/agents"
	"github.com/futago/futago/internal/run/server/logs"
	"github.com/futago/futago/internal/run/server/transfer"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/internal/task"
)

// Service implements [service.Agents].
type Service struct {
	*serve.Host
	// List has the agents that poll this manager, and Issuer signs their certificates.
	List   *agents.List
	Issuer *member.AgentCA
	Queues *Queues
	// Nodes registers the agents' hosts.
	Nodes service.Nodes

	// Packages, CA and its Pin are what new agents get. Addresses are where they find the managers.
	Packages  fleet.Files
	CA        func() []byte
	Pin       func() string
	Addresses func(context.Context) []string
	// HostAddress returns the address of the host that a connection has come from.
	HostAddress func(from netip.Addr) netip.Addr
	// Leader returns the leader and its API address, if there is one.
	Leader func() (futago.MemberID, string)

	// Logs and Transfers store the runs' logs and files. The third vote and the simulation have neither.
	Logs      *logs.Store
	Transfers *transfer.Store
	// Alone reports whether this manager leads, and the other has not answered for a while.
	Alone func() bool

	// CheckUnneeded refuses to remove an agent that a running failover group needs.
	CheckUnneeded func(ctx context.Context, agent string) error
	// EndRunsOf ends the runs of an agent that was removed.
	EndRunsOf func(ctx context.Context, a service.Actor, agent string) error
}

// Queues order the enrolments and registrations that arrive at once. The zero value is ready.
type Queues struct {
	enrolling     hostTurns
	registrations registrations
	platforms     registrations
}

// ActorOf returns the actor of one change that an agent causes.
func ActorOf(a futago.Agent) service.Actor {
	return service.Actor{Name: "agent " + a.Name, Proposal: task.NewID()}
}

// Queries returns the handlers that answer the standby, by path.
func (s Service) Queries() serve.Handlers {
	return serve.Handlers{
		agentsQuery.Path: agentsQuery.Handler(s.Host, s.answerAgents),
	}
}
