package monitoring

import (
	"bytes"
	"encoding/json"

	"github.com/futago/futago/internal/futago"
)

// jobTask is the task of a monitor job's run. The leader performs it, not the node's agent.
type jobTask struct {
	Monitor futago.JobMonitor `json:"monitor"`
}

// OrderedMonitor returns the monitor that an order runs, or "" for any other order.
func OrderedMonitor(o *futago.RunOrder) string {
	var t jobTask
	if o == nil || !bytes.HasPrefix(o.Task, []byte(`{"monitor":`)) || json.Unmarshal(o.Task, &t) != nil {
		return ""
	}
	return t.Monitor.Name
}
