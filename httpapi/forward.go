package httpapi

import (
	"context"
	"net/http"
	"strconv"
	"strings"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humachi"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/device"
)

// forwardHeader chooses between forwarding (true) and 421 (false) on a standby.
const forwardHeader = "Futago-Forward"

func forwardParameter() *huma.Param {
	return &huma.Param{
		Name: forwardHeader, In: "header", Schema: &huma.Schema{Type: huma.TypeBoolean},
		Description: "With true a standby forwards the request to the leader, and with false it returns 421. " +
			"The default is true for changes.",
	}
}

func wantsForwarding(r *http.Request) bool {
	choice, err := strconv.ParseBool(r.Header.Get(forwardHeader))
	return choice || err != nil
}

// forwardsUnasked reports whether the request is a change whose client leaves it to the managers to
// find the leader. If leadership moves while it is served, that client would not repeat it after a 421.
func forwardsUnasked(ctx context.Context) bool {
	x := exchangeOf(ctx)
	if x == nil {
		return false
	}
	r, _ := humachi.Unwrap(x)
	return r.Method != http.MethodGet && r.Header.Get(forwardHeader) == ""
}

// needsLeader reports whether even the local operator's change must be relayed. Raft forwards
// proposals, but only the leader can evaluate a precondition, merge a change into the current object,
// count series, run a check or transfer leadership.
func needsLeader(r *http.Request) bool {
	switch r.URL.Path {
	case additionsPath, timeseries.UsagePath, timeseries.DeletePath, monitoring.TestPath, device.WalkPath, "/api/v1/switch", groupsPath + "/" + futago.ManagersGroup + "/operations":
		return true
	}
	callURL := strings.HasPrefix(r.URL.Path, monitoring.Monitors.Path()+"/") && strings.HasSuffix(r.URL.Path, "/url")
	merges := r.Method == http.MethodPatch || changesPart(r.URL.Path) || r.URL.Path == silenceRemovalsPath || r.URL.Query().Has(keepExisting)
	return callURL || conditional(r) || merges
}

// forwarded reports whether it has answered a change that belongs to the leader.
func (a *API) forwarded(ctx huma.Context) bool {
	r, w := humachi.Unwrap(ctx)
	c := callerOf(ctx.Context())
	err := a.leads(caller{local: c.local && !needsLeader(r)})
	if err == nil {
		return false
	}
	b := a.o.Services.Cluster
	if wantsForwarding(r) {
		reply := &leaderReply{ResponseWriter: w}
		if failure := b.ForwardChange(ctx.Context(), reply, r, c.local); futago.CodeOf(failure) != futago.CodeIncompatible {
			err, draftOf(ctx.Context()).skip = failure, failure == nil
		}
		a.sendRefusal(r, reply)
	}
	if err != nil {
		a.refuse(ctx, err)
	}
	return true
}

// forwardStrongRead relays a strong read only on request, because scripts find the leader by its 421.
func (a *API) forwardStrongRead(ctx huma.Context, next func(huma.Context)) {
	r, w := humachi.Unwrap(ctx)
	b := a.o.Services.Cluster
	if asked, _ := strconv.ParseBool(r.Header.Get(forwardHeader)); !asked || ctx.Query("consistency") != "strong" || a.leads(caller{}) == nil {
		next(ctx)
		return
	}
	switch err := b.ForwardChange(ctx.Context(), w, r, callerOf(ctx.Context()).local); {
	case futago.CodeOf(err) == futago.CodeIncompatible:
		next(ctx)
	case err != nil:
		a.refuse(ctx, futago.Errorf(futago.CodeUnavailable, "the leader did not answer the read").WithAction("try again"))
	}
}

// forwardForm relays a console form that belongs to the leader. It reports whether the
// leader has answered it, or else why it could not.
func (a *API) forwardForm(w http.ResponseWriter, r *http.Request, c caller) (answered bool, err error) {
	b := a.o.Services.Cluster
	if r.Method != http.MethodPost || !wantsForwarding(r) {
		return false, nil
	}
	standby := a.leads(c)
	if standby == nil {
		if r.URL.Path == "/cluster" || r.URL.Path == "/groups/"+futago.ManagersGroup { // these forms can move the leadership
			a.floating.hold(w, r)
		}
		return false, nil
	}
	if err = b.ForwardChange(r.Context(), w, r, false); futago.CodeOf(err) == futago.CodeIncompatible {
		return false, standby
	}
	draftOf(r.Context()).skip = err == nil
	return err == nil, err
}
