// Package runoutput masks secrets in a run's output and searches it for patterns, on the node.
//
// The instructions travel in the order's environment, because older agents refuse an
// order with unknown fields.
package runoutput

import (
	"encoding/json"
	"maps"
	"slices"

	"github.com/futago/futago/internal/futago"
)

const (
	secretsVariable  = "FUTAGO_OUTPUT_MASK"
	patternsVariable = "FUTAGO_OUTPUT_PATTERNS"
	wholeVariable    = "FUTAGO_OUTPUT_WHOLE"
)

// FileIncomplete precedes the error in the detail of a result whose output file lacks output.
const FileIncomplete = "the output file is not complete: "

// SetSecrets asks the agent to mask secrets.
func SetSecrets(o *futago.RunOrder, secrets []string) { set(o, secretsVariable, secrets) }

// SetPatterns asks the agent to search standard output. The keys are variable names.
func SetPatterns(o *futago.RunOrder, patterns map[string]string) { set(o, patternsVariable, patterns) }

// HasPatterns reports whether an order asks for a search.
func HasPatterns(o *futago.RunOrder) bool { return o.Env[patternsVariable] != "" }

// AskWhole asks the agent to cut no value, after [SetPatterns]. It also says that the managers know the fields of the answer.
func AskWhole(o *futago.RunOrder) { o.Env[wholeVariable] = "1" }

// Sought is what an order asks of the search of its standard output.
type Sought struct {
	Patterns map[string]string // by variable name
	Whole    bool              // see [AskWhole]
}

// Only returns the part that is about some variables.
func (s Sought) Only(names []string) Sought {
	s.Patterns = maps.Clone(s.Patterns)
	maps.DeleteFunc(s.Patterns, func(name, _ string) bool { return !slices.Contains(names, name) })
	return s
}

func set[T []string | map[string]string](o *futago.RunOrder, name string, value T) {
	if len(value) == 0 {
		return
	}
	if o.Env == nil {
		o.Env = map[string]string{}
	}
	b, _ := json.Marshal(value) // strings cannot fail
	o.Env[name] = string(b)
}

// Take removes the instructions from an order and returns them.
func Take(o *futago.RunOrder) (secrets []string, sought Sought) {
	// An absent variable is not valid JSON, and leaves its result nil.
	_ = json.Unmarshal([]byte(o.Env[secretsVariable]), &secrets)
	_ = json.Unmarshal([]byte(o.Env[patternsVariable]), &sought.Patterns)
	sought.Whole = o.Env[wholeVariable] != ""
	delete(o.Env, wholeVariable)
	delete(o.Env, secretsVariable)
	delete(o.Env, patternsVariable)
	return secrets, sought
}
