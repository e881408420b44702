package consumed

import (
	"encoding/json"

	"github.com/futago/futago/internal/futago"
)

// checkVariable carries a [Check] in an order's environment, because older agents refuse an
// order with unknown fields. They run it unchecked.
const checkVariable = "FUTAGO_FILE_CHECK"

// Check is what the agent of a file's node must see before a run starts: no other arrival at the path.
type Check struct {
	futago.SessionFile
	// Unchanged also refuses a file with another size or time, and Present a missing one.
	Unchanged bool `json:"unchanged,omitempty"`
	Present   bool `json:"present,omitempty"`
}

// MaxChecks bounds the checks for other nodes that an agent has at once. Further ones wait.
const MaxChecks = 100

// Verdict is the outcome of a [Check] for a run on another node.
type Verdict struct {
	// Topic is the number of the order.
	Topic string `json:"topic"`
	// Refusal says why the run must not start. It is empty if it may.
	Refusal string `json:"refusal,omitempty"`
	// Waits says that the refusal lasts only until the file's writer has finished.
	Waits bool `json:"waits,omitempty"`
	// Away says that it lasts only until the file's directory is back, perhaps on another host.
	Away bool `json:"away,omitempty"`
}

// AddTo puts the check into an order.
func (c Check) AddTo(o *futago.RunOrder) {
	doc, _ := json.Marshal(c) // its types cannot fail
	if o.Env == nil {
		o.Env = map[string]string{}
	}
	o.Env[checkVariable] = string(doc)
}

// CheckOf returns the check of an order.
func CheckOf(o *futago.RunOrder) (c Check, found bool) {
	doc, found := o.Env[checkVariable]
	found = found && json.Unmarshal([]byte(doc), &c) == nil
	return c, found
}

// RemoveCheck keeps the check out of a command's environment.
func RemoveCheck(o *futago.RunOrder) { delete(o.Env, checkVariable) }
