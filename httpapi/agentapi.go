package httpapi

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/netip"
	"time"

	"github.com/go-chi/chi/v5"

	"github.com/futago/futago/httpapi/internal/budget"
	"github.com/futago/futago/httpapi/internal/jsoncheck"
	"github.com/futago/futago/internal/cluster/enrol"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/cpuqueue"
	"github.com/futago/futago/internal/run/fleet"
)

// Bounds of the agents' requests. None of them is believed: a host may have been taken over.
const (
	agentHold      = 15 * time.Minute // of a poll
	agentBody      = 10 * time.Second // to send a request
	maxEnrolment   = 128 << 10
	maxAgentPoll   = 1 << 20 // the runs that it has in hand are most of it
	maxAgentResult = 512 << 10
	maxAgentOutput = 256 << 10 // a part of each stream
)

// agentRoutes are the agents' own API. It is no part of the OpenAPI document: agents and
// managers are of one product, and its types are in the root package.
func (a *API) agentRoutes(r chi.Router) {
	r.Post(enrol.Path, a.enrol)
	r.Get(fleet.InstallPath+"/{name}", a.serveInstall)
	r.Post("/agent/v1/self", a.leading(func(w http.ResponseWriter, r *http.Request, who futago.Agent) { a.reply(w, r, who, nil) }))
	r.Post("/agent/v1/poll", a.known(a.poll))
	r.Post("/agent/v1/runs/start", agentCall(a, maxAgentResult, func(w http.ResponseWriter, r *http.Request, who futago.Agent, in futago.RunStart) {
		a.inTurn(w, r, func() (any, error) { return a.o.Services.Agents.StartAgentRun(r.Context(), who, in) })
	}))
	r.Post("/agent/v1/runs/end", agentCall(a, maxAgentResult, func(w http.ResponseWriter, r *http.Request, who futago.Agent, in futago.RunResult) {
		a.inTurn(w, r, func() (any, error) { return nil, a.o.Services.Agents.EndAgentRun(r.Context(), who, in) })
	}))
	r.Post("/agent/v1/runs/output", agentCall(a, maxAgentOutput, func(w http.ResponseWriter, r *http.Request, who futago.Agent, in []futago.OutputPart) {
		a.reply(w, r, nil, a.o.Services.Agents.AgentOutput(r.Context(), who, in))
	}))
	a.agentMonitorRoutes(r)
	a.agentProgressRoutes(r)
	a.agentGuestRoutes(r)
	a.pairRoutes(r)
	a.agentLogRoutes(r)
	a.realServerRoutes(r)
	r.Put("/agent/v1/files/{run}/{part}", a.leading(a.file(a.putFile)))
	r.Get("/agent/v1/files/{run}/{part}", a.leading(a.file(a.getFile)))
}

// agentCall serves agents that send JSON.
func agentCall[I any](a *API, limit int64, serve func(w http.ResponseWriter, r *http.Request, who futago.Agent, in I)) http.HandlerFunc {
	return a.leading(func(w http.ResponseWriter, r *http.Request, who futago.Agent) {
		in, err := readAgentBody[I](a, w, r, limit)
		if err != nil {
			a.reply(w, r, nil, err)
			return
		}
		serve(w, r, who, in)
	})
}

// inTurn answers with the outcome of a change, see [turns].
func (a *API) inTurn(w http.ResponseWriter, r *http.Request, change func() (any, error)) {
	done, err := a.turns.Take(r.Context())
	if err != nil {
		return // nobody is there any more
	}
	out, err := func() (any, error) {
		defer done()
		return change()
	}()
	a.reply(w, r, out, err)
}

// leading serves agents where this manager leads. Who comes to the standby is told before he sends much.
func (a *API) leading(serve func(w http.ResponseWriter, r *http.Request, who futago.Agent)) http.HandlerFunc {
	return a.known(func(w http.ResponseWriter, r *http.Request, who futago.Agent) {
		if err := a.leads(callerOf(r.Context())); err != nil {
			a.reply(w, r, nil, err)
			return
		}
		serve(w, r, who)
	})
}

// known serves agents that show their certificate.
func (a *API) known(serve func(w http.ResponseWriter, r *http.Request, who futago.Agent)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		who, err := a.agent(r)
		if err != nil {
			a.metrics.refused.WithLabelValues("certificate").Inc()
			a.reply(w, r, nil, err)
			return
		}
		r = withCaller(r, caller{name: "agent " + who.Name})
		leave, err := a.gate.Enter(r.Context(), who.ID+chi.RouteContext(r.Context()).RoutePattern()) //nolint:contextcheck // it is the request's
		if err != nil {
			a.reply(w, r, nil, err)
			return
		}
		defer leave()
		serve(w, r, who)
	}
}

// agent returns who shows a certificate.
func (a *API) agent(r *http.Request) (futago.Agent, error) {
	if r.TLS == nil {
		return futago.Agent{}, futago.Errorf(futago.CodeUnauthorized, "agents must connect over HTTPS")
	}
	return a.o.Services.Agents.Agent(r.Context(), r.TLS.PeerCertificates)
}

// readAgentBody reads a body within the agents' share of the budget. A small one takes no more than its connection.
func readAgentBody[I any](a *API, w http.ResponseWriter, r *http.Request, limit int64) (in I, err error) {
	if r.ContentLength >= 0 && r.ContentLength <= jsoncheck.Small {
		return readBody[I](w, r, limit)
	}
	account := a.budget.Open(w, callerOf(r.Context()).sharing())
	defer account.Close()
	if _, err := account.Receive(r, budget.Need{Agent: true, MaxBody: limit, BodyTimeout: agentBody}); err != nil {
		return in, err
	}
	return readBody[I](account, r, limit)
}

// readBody reads what an agent sends. Members that this version does not know are passed
// over: the agent may be newer.
func readBody[I any](w http.ResponseWriter, r *http.Request, limit int64) (in I, err error) {
	rc := http.NewResponseController(w)
	// Afterwards the server goes on reading, to see when the client leaves.
	_ = rc.SetReadDeadline(time.Now().Add(agentBody)) // a recorder of a test has none
	defer func() { _ = rc.SetReadDeadline(time.Time{}) }()
	b, err := io.ReadAll(http.MaxBytesReader(w, r.Body, limit))
	const large = 16 << 10 // after an outage, thousands of agents send their backlog at once
	switch {
	case err == nil && len(b) > large:
		cpuqueue.Run(func() { err = json.Unmarshal(b, &in) })
	case err == nil:
		err = json.Unmarshal(b, &in)
	}
	if err != nil {
		return in, futago.Errorf(futago.CodeInvalid, "the request cannot be read").
			WithAction("send JSON of at most %d bytes, as this version's agent does", limit).Wrap(err)
	}
	return in, nil
}

// reply answers with out, with 204 when that is nil, or with what err says.
func (a *API) reply(w http.ResponseWriter, r *http.Request, out any, err error) {
	switch {
	case err != nil:
		writeProblem(w, r, a.problem(r.Context(), err))
	case out == nil:
		w.WriteHeader(http.StatusNoContent)
	default:
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(out) // the agent repeats after a broken answer
	}
}

// enrol needs a token, or the certificate that is to be replaced.
func (a *API) enrol(w http.ResponseWriter, r *http.Request) {
	leave, err := a.gate.Enter(r.Context(), clientOf(r.RemoteAddr).String())
	if err != nil {
		a.reply(w, r, nil, err)
		return
	}
	defer leave()
	in, err := readBody[futago.Enrolment](w, r, maxEnrolment)
	if err != nil {
		a.reply(w, r, nil, err)
		return
	}
	ctx, cancel := context.WithTimeout(r.Context(), requestTimeout)
	defer cancel()
	if in.Token != "" {
		out, err := a.o.Services.Agents.EnrolAgent(ctx, in)
		a.reply(w, r, out, err)
		return
	}
	who, err := a.agent(r)
	if err != nil {
		a.reply(w, r, nil, err)
		return
	}
	out, err := a.o.Services.Agents.RenewAgent(ctx, who, in)
	a.reply(w, r, out, err)
}

// poll answers apart from the server, for thousands wait, and as many come again within a minute. A standby holds those that may be parked.
func (a *API) poll(w http.ResponseWriter, r *http.Request, who futago.Agent) {
	in, err := readAgentBody[futago.AgentPoll](a, w, r, maxAgentPoll)
	if err == nil && in.Park == 0 {
		err = a.leads(callerOf(r.Context()))
	}
	var from netip.AddrPort
	if err == nil {
		from, err = netip.ParseAddrPort(r.RemoteAddr)
	}
	if err != nil {
		a.reply(w, r, nil, err)
		return
	}
	in.Hold, in.Park = min(in.Hold, futago.Duration(agentHold)), min(in.Park, futago.Duration(agentHold))
	if held, ok := a.held.Take(w); ok {
		// The server ends the request's context now, and its buffers are to go.
		ctx := context.WithValue(context.Background(), callerKey{}, callerOf(r.Context()))
		r = (&http.Request{Method: r.Method}).WithContext(ctx) //nolint:contextcheck // as said
		left := a.o.Services.Agents.PollAgent(who, in, from.Addr().Unmap(), func(out futago.AgentOrders, err error) {
			held.Answer(func(w http.ResponseWriter) {
				if err != nil { // it has no business here any more
					w.Header().Set("Connection", "close")
				}
				a.reply(w, r, out, err)
			})
		})
		if err := held.Watch(left); err != nil {
			a.log.Warn("a disconnect of this agent will be detected late", "agent", who.Name, "err", err)
		}
		return
	}
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(agentHold + writeTimeout)) // a recorder of a test has none
	done := make(chan struct{})
	a.o.Services.Agents.PollAgent(who, in, from.Addr().Unmap(), func(out futago.AgentOrders, err error) {
		defer close(done)
		a.reply(w, r, out, err)
	})
	<-done
}
