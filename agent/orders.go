package agent

import (
	"bytes"
	"encoding/json"

	"github.com/futago/futago/agent/polls"
	"github.com/futago/futago/internal/futago"
)

// take takes orders that were given to the host as it was. They may be for a node that has gone with its address to another host: then
// all of them are left, and come again with what the host serves now.
//
// A run of which this version does not know a part would not be what was ordered, so it is
// refused. What it does not know at all is for later versions.
func (a *agent) take(was host, in *polls.Answer) polls.Taken {
	if len(in.Topics) > 0 && was.moved() {
		a.log.Info("the host's names or addresses have changed")
		return polls.Left
	}
	news := false
	o := in.AgentOrders
	for _, raw := range in.Topics {
		var t futago.Topic
		d := json.NewDecoder(bytes.NewReader(raw))
		d.DisallowUnknownFields()
		err := d.Decode(&t)
		if err == nil {
			o.Topics = append(o.Topics, t)
			continue
		}
		a.warn("this agent is too old for an order", err)
		if t = (futago.Topic{}); json.Unmarshal(raw, &t) == nil && t.Run != nil {
			news = a.runs.Refuse(t.Facility, *t.Run, futago.Errorf(futago.CodeIncompatible, "the node's agent is too old for this").
				WithAction("install the managers' version there").Wrap(err)) || news
		}
	}
	news = a.runs.Take(o) || news
	news = a.monitors.Take(o) || news
	news = a.server.Take(o) || news
	if news = a.files.Take(o) || news; news {
		return polls.New
	}
	return polls.Known
}
