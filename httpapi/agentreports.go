package httpapi

import (
	"net/http"

	"github.com/go-chi/chi/v5"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/run/consumed"
	"github.com/futago/futago/internal/run/evidence"
)

// These routes serve enrolled agents, which have no role.

func (a *API) agentMonitorRoutes(r chi.Router) {
	b := a.o.Services.Monitors
	r.Post(monitoring.PlanPath, agentCall(a, maxAgentOutput, func(w http.ResponseWriter, r *http.Request, who futago.Agent, _ struct{}) {
		plan, err := b.MonitorPlan(r.Context(), who)
		a.reply(w, r, plan, err)
	}))
	r.Post(monitoring.ReportPath, agentCall(a, monitoring.MaxReportBytes, func(w http.ResponseWriter, r *http.Request, who futago.Agent, in monitoring.Report) {
		a.reply(w, r, nil, b.MonitorReport(r.Context(), who, in))
	}))
}

func (a *API) agentGuestRoutes(r chi.Router) {
	b := a.o.Services.Groups
	r.Post(guest.AgentPath, agentCall(a, guest.MaxReportBytes, func(w http.ResponseWriter, r *http.Request, who futago.Agent, in guest.Report) {
		reply, err := b.GuestReport(r.Context(), who, in)
		a.reply(w, r, reply, err)
	}))
}

func (a *API) pairRoutes(r chi.Router) {
	b := a.o.Services.Groups
	r.Post(groupdef.ReportPath, agentCall(a, groupdef.MaxReportBytes, func(w http.ResponseWriter, r *http.Request, who futago.Agent, in groupdef.NodeReport) {
		orders, err := b.NodeReport(r.Context(), who, in)
		if r.Context().Err() == nil { // a node cancels a held report whenever it has news
			a.reply(w, r, &orders, err)
		}
	}))
	r.Post(groupdef.EventPath, agentCall(a, groupdef.MaxEventBytes, func(w http.ResponseWriter, r *http.Request, who futago.Agent, in groupdef.NodeEvent) {
		a.reply(w, r, nil, b.NodeEvent(r.Context(), who, in))
	}))
	r.Post(groupdef.GuestsPath, agentCall(a, guest.MaxReportBytes, func(w http.ResponseWriter, r *http.Request, who futago.Agent, in guest.Report) {
		reply, err := b.NodeGuests(r.Context(), who, in)
		a.reply(w, r, reply, err)
	}))
}

func (a *API) realServerRoutes(r chi.Router) {
	b := a.o.Services.Groups
	r.Post(lb.PlanPath, agentCall(a, maxAgentOutput, func(w http.ResponseWriter, r *http.Request, who futago.Agent, _ struct{}) {
		plan, err := b.RealServerPlan(who)
		a.reply(w, r, plan, err)
	}))
	r.Post(lb.ReportPath, agentCall(a, lb.MaxReportBytes, func(w http.ResponseWriter, r *http.Request, who futago.Agent, in lb.Report) {
		a.reply(w, r, nil, b.RealServerReport(who, in))
	}))
}

func (a *API) agentProgressRoutes(r chi.Router) {
	b := a.o.Services.Agents
	r.Post(consumed.ClaimPath, agentCall(a, maxAgentOutput, func(w http.ResponseWriter, r *http.Request, who futago.Agent, in consumed.Claim) {
		files, err := b.ClaimFiles(r.Context(), who, in)
		a.reply(w, r, files, err)
	}))
	r.Post(consumed.ReportPath, agentCall(a, consumed.MaxReportBytes, func(w http.ResponseWriter, r *http.Request, who futago.Agent, in consumed.Report) {
		holder, err := b.ReportFiles(r.Context(), who, in)
		a.reply(w, r, holder, err)
	}))
	r.Post(evidence.Path, agentCall(a, evidence.MaxAccountBytes, func(w http.ResponseWriter, r *http.Request, who futago.Agent, in evidence.Account) {
		a.reply(w, r, nil, b.TakeAccount(r.Context(), who, in))
	}))
	r.Post(monitoring.LogClaimPath, agentCall(a, maxAgentOutput, func(w http.ResponseWriter, r *http.Request, who futago.Agent, in monitoring.LogClaim) {
		progress, err := b.ClaimLog(r.Context(), who, in)
		a.reply(w, r, progress, err)
	}))
}
