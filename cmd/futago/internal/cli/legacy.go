package cli

import (
	"errors"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/version"
)

// unknownRouteAdvice is how earlier releases mark the reply to a route that they lack. It has no fact.
const unknownRouteAdvice = "see /openapi.yaml for the available paths"

// ExplainOldManager advises an upgrade if a request has failed because the manager is older than its route.
// The error keeps its code.
func ExplainOldManager(e *Env, err error) error {
	refusal, ok := errors.AsType[*futago.Error](err)
	if !ok || refusal.Code != futago.CodeNotFound || refusal.Action != unknownRouteAdvice {
		return err
	}
	cl, failure := e.Client()
	if failure != nil {
		return err
	}
	defer cl.Close()
	status, failure := cl.Status(e.Ctx)
	if failure != nil || status.ClusterVersion >= clusterversion.Supported {
		return err
	}
	return futago.Errorf(futago.CodeNotFound, "the manager is too old for this request (%s)", refusal.Message).
		WithAction("upgrade both managers to %s", version.Number)
}

// VoteProblem returns why the third vote does not answer, without the prefix that earlier releases send.
func VoteProblem(v futago.ThirdVoteStatus) string {
	return strings.TrimPrefix(v.Problem, "register unavailable: ")
}
