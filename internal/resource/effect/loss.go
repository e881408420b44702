package effect

import "github.com/futago/futago/internal/futago"

// MaxLosses is how many a [Report] lists.
const MaxLosses = 10_000

// Loss is something that a write ends besides the objects that it names.
type Loss struct {
	Kind LossKind `json:"kind" enum:"alert,silence,pause,history,status-page,url,agent,enrolment,incident,work,days,backlog,run,target"`
	Of   Object   `json:"of" doc:"The object whose change or removal ends it."`
	What string   `json:"what" doc:"Its name. For incident, work and days, it is a sentence."`
	// Fact is that of a sentence.
	Fact *futago.Fact `json:"fact,omitzero"`
	// NeedsForce is set for owed work, a backlog, and a silence that is in effect.
	NeedsForce bool `json:"needs_force,omitzero" doc:"A change that may have overlooked it is refused without force."`
}

// Ending is the warning about one kind of loss.
type Ending struct {
	Kind LossKind     `json:"kind"`
	Text string       `json:"text"`
	Fact *futago.Fact `json:"fact,omitzero"`
}

// LossKind is what a [Loss] is.
type LossKind string

// The kinds.
const (
	// LostAlert is an open alert that ends without a recovery.
	LostAlert LossKind = "alert"
	// LostSilence is a silence that is removed, or the part of one that covers a removed object.
	LostSilence LossKind = "silence"
	// LostPause is the pause of a monitor on one node.
	LostPause LossKind = "pause"
	// LostHistory is a node or monitor whose samples another name would not continue.
	LostHistory LossKind = "history"
	// LostStatusPage is a service of a status page whose past days change.
	LostStatusPage LossKind = "status-page"
	// LostURL is the URL of a call monitor, or the link of a display.
	LostURL LossKind = "url"
	// LostAgent is an agent that loses all the nodes of its enrolment.
	LostAgent LossKind = "agent"
	// LostEnrolment is an agent that loses some of them.
	LostEnrolment LossKind = "enrolment"
	// LostRun is a command that has not ended on a node that is removed.
	LostRun LossKind = "run"
	// LostTarget is a job unit that runs on a scope of a node that is removed.
	LostTarget LossKind = "target"
	// LostIncident is a channel that will not be told of the end of its open alerts.
	LostIncident LossKind = "incident"
	// LostWork is unfinished work that is given up or loses its trigger, or an operator's change to a planned run.
	LostWork LossKind = "work"
	// LostBacklog is a failing destination whose backlog no other takes over.
	LostBacklog LossKind = "backlog"
	// LostDays is the record of the business days that a unit has completed.
	LostDays LossKind = "days"
)

// RecordLosses adds what a plan ends, within the limit.
func (r *Recorder) RecordLosses(list []Loss) {
	room := MaxLosses - len(r.Report.Losses)
	r.Report.Losses = append(r.Report.Losses, list[:min(len(list), room)]...)
}
