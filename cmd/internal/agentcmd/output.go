package agentcmd

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"

	"github.com/futago/futago/agent/identity"
	"github.com/futago/futago/internal/cluster/enrol"
	"github.com/futago/futago/internal/resource/effect"
)

// structured reports whether the output is JSON or YAML.
func (e *Env) structured() bool { return e.Output == "json" || e.Output == "yaml" }

// printJSON also serves YAML output, because JSON is valid YAML and the agent has no YAML writer.
func printJSON[T any](out io.Writer, v T) error {
	enc := json.NewEncoder(out)
	enc.SetIndent("", "  ")
	return enc.Encode(v)
}

// enrolOutput is what enrol prints as JSON.
type enrolOutput struct {
	Effect effect.Effect `json:"effect"`
	DryRun bool          `json:"dry_run,omitempty"`
	Name   string        `json:"name"`
	// Problem says why a new agent serves no node.
	Problem string `json:"problem,omitempty"`
}

// report prints the result of an enrolment as JSON, or else as a sentence.
func (e *Env) report(out enrolOutput, sentence string) error {
	if e.structured() {
		return printJSON(e.Out, out)
	}
	fmt.Fprintln(e.Out, sentence)
	return nil
}

// effectOfEnrolling is the effect of a new identity on a host whose former one may be nil.
func effectOfEnrolling(former *identity.Identity) effect.Effect {
	if former == nil {
		return effect.Created
	}
	return effect.Changed
}

// keepIdentity ends an enrolment that needs no new identity.
func (c *enrolCmd) keepIdentity(e *Env, id *identity.Identity) error {
	token, err := enrol.Parse(c.Token)
	if err != nil {
		return err
	}
	unknown := func(address string) bool { return !slices.Contains(id.Managers(), address) }
	out := enrolOutput{Effect: effect.Changed, DryRun: c.DryRun, Name: id.Name()}
	var outcome string
	switch {
	case !slices.ContainsFunc(token.Managers, unknown):
		out.Effect = effect.Unchanged
		outcome = "its enrolment is unchanged"
	case c.DryRun:
		outcome = "it would learn the token's addresses"
	default:
		if _, err := id.Readdress(c.Token); err != nil {
			return err
		}
		outcome = "it now also knows the token's addresses"
	}
	return e.report(out, fmt.Sprintf("This host is already agent %s; %s. On a clone, use futago agent enrol --force.", id.Name(), outcome))
}
