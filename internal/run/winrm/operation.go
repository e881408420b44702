package winrm

import (
	"context"

	"github.com/futago/futago/internal/futago"
)

// Path is the REST route of operations.
const Path = "/api/v1/winrm-operations"

// Call is an operator's request to a node's WinRM service.
type Call struct {
	Node      futago.FacilityID `json:"node"`
	Action    string            `json:"action" enum:"check,identify,query,get,set,invoke"`
	Resource  string            `json:"resource,omitempty" maxLength:"2048" doc:"For get, set and invoke: winrm/config, Win32_Service?Name=Spooler or a URI."`
	Query     string            `json:"query,omitempty" maxLength:"16384" doc:"WQL."`
	Namespace string            `json:"namespace,omitempty" maxLength:"256" doc:"Of the query. Default root/cimv2."`
	Method    string            `json:"method,omitempty" maxLength:"256"`
	Values    Object            `json:"values,omitempty" maxItems:"1000" doc:"The settings, or the method's arguments."`
}

// Changes reports whether the call may change the host.
func (c *Call) Changes() bool { return c.Action == "set" || c.Action == "invoke" }

// CallResult has the findings of a check, or the objects that any other action returned.
type CallResult struct {
	Findings []Finding `json:"findings,omitempty"`
	Objects  []Object  `json:"objects,omitempty"`
}

// Do performs a call. Its errors have codes.
func (c *Client) Do(ctx context.Context, call Call) (r CallResult, err error) {
	r.Objects = make([]Object, 1)
	switch call.Action {
	case "check":
		r = CallResult{Findings: c.Check(ctx)}
	case "identify":
		r.Objects[0], err = c.Identify(ctx)
	case "query":
		r.Objects, err = c.Query(ctx, call.Namespace, call.Query)
	case "get":
		r.Objects[0], err = c.Get(ctx, call.Resource)
	case "set":
		r.Objects[0], err = c.Set(ctx, call.Resource, call.Values)
	case "invoke":
		r.Objects[0], err = c.Invoke(ctx, call.Resource, call.Method, call.Values)
	default:
		err = futago.Errorf(futago.CodeInvalid, "action %q is unknown", call.Action)
	}
	switch {
	case futago.CodeOf(err) != futago.CodeInternal:
		return r, err
	case Uncertain(err) && call.Changes():
		return r, futago.Errorf(futago.CodeUnknown, "%v", err).WithAction("it may have taken effect; check the host before you retry")
	case Temporary(err):
		return r, futago.Errorf(futago.CodeUnavailable, "%v", err)
	}
	return r, futago.Errorf(futago.CodeConflict, "%v", err)
}
