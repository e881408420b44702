package lost

// Effect is what a gap does to a class of replicated state.
type Effect int

// The effects.
const (
	// Undone state is what people have set. Their later changes are undone, and the plan says so.
	Undone Effect = iota + 1
	// Incomplete state is a record of the past, which lacks the gap.
	Incomplete
	// Continues is state that its task takes up at once. At worst, a message or an export is
	// repeated or missed.
	Continues
	// Unknown state describes something outside the log that may have changed. The store has a step for it.
	Unknown
	// Guarded state would be unknown too, but another class's step or its peer keeps it from doing harm.
	Guarded
)

// Declaration says what some classes of documents, or tables, do in a gap.
type Declaration struct {
	Effect Effect
	// Why explains the choice.
	Why     string
	Classes []string
}

// Classes declares every class of replicated state. A test fails for one that is missing.
var Classes = []Declaration{
	{Unknown, "A host may run it under a lost grant or hold, and either copy of its mirror may have served alone.", []string{"group state"}},
	{Unknown, "Its final action may have been done, and a node may follow orders that are lost.", []string{"group host"}},
	{Unknown, "It may have continued, so it is held, and the jobs that it has left are unknown.", []string{"sessions"}},
	{Unknown, "It may have run, so it ends as indeterminate.", []string{"runs"}},
	{Unknown, "What was due may have been started, so it becomes unknown work.", []string{"trigger state"}},
	{Unknown, "Unfinished work from before the gap may have been continued.", []string{"restored period"}},
	{Unknown, "Alert IDs may be taken, and people may get a message twice. A job that it may have started is held.", []string{"outbox"}},
	{Unknown, "After a restore it may control a host of the old cluster.", []string{"fence device"}},
	{Unknown, "It records the gap.", []string{"lost history"}},

	{Guarded, "They follow their session or run.", []string{
		"session_jobs", "session_runs", "run_batches", "job of session", "run of session", "remote run",
	}},
	{Guarded, "The restored period makes the work unknown, so it continues only when an operator says so.", []string{
		"active work", "missed work", "waiting arrival", "job day", "unfinished day", "last job session", "job days known", "job days begun",
	}},
	{Guarded, "The restored period stops it.", []string{"work series"}},
	{Guarded, "The agent's own record has the files of the gap. Each becomes unknown work, and is consumed for the node's other hosts too.", []string{
		"file mark", "file watch", "consumed file", "path history", "waiting files", "ignored files",
	}},
	{Guarded, "The agents are asked again about each new gap.", []string{"reverted period", "lost outcome", "accounted node"}},
	{Guarded, "The steps of triggers and of the outbox write them.", []string{"restored schedule", "unannounced restore"}},

	{Undone, "Credentials stay valid, so a revocation has to be repeated.", []string{
		"user", "token", "agent", "agent token", "enrolment token", "sso session", "sign-out", "directory member", "replaced token", "role",
	}},
	{Undone, "Configuration.", []string{
		"settings", "node", "scope", "node or scope", "calendar", "tzdata", "site", "credential", "directory", "oidc provider", "certificate", "endpoint",
		"retention policy", "backup schedule", "monitor", "monitor use", "monitor template", "discovery", "dashboard", "display", "job queue", "job unit", "job",
		"trigger", "group", "pair", "channel", "route", "silence", "dependency", "mib", "device profile", "event rule", "guest", "destination",
		"migration", "template origins", "template version", "earlier output uses", "upgraded monitor", "dismissed offers", "log alert start",
	}},
	{Undone, "Operators' requests.", []string{"maintenance", "trigger pause", "drain", "safe mode", "work waiver", "event note", "alert request", "alert closing"}},

	{Incomplete, "Events. futago replay imports those of the gap.", []string{
		"events", "event_blocks", "event_spans", "zones", "unpaired", "rule", "replay", "discarded copies",
	}},
	{Incomplete, "Samples.", []string{
		"series", "sample_batches", "sample_blocks", "sample_chunks", "sample progress", "deleted series", "released series", "lost samples",
	}},
	{Incomplete, "Other histories.", []string{
		"switches", "switch", "milestones", "outages", "history horizon", "resolved alert", "sent message", "closed work", "deleted session",
		"audit change", "audit attempt", "audit head", "token use", "availability day", "availability progress", "late check results", "report journal",
		"discovery scan", "discovery findings",
	}},

	{Continues, "The log's own bookkeeping.", []string{"docs", "applied", "state", "meta", "proposals", "switchover", "sequence", "spool_marks", "confirmed time"}},
	{Continues, "Alerts follow the next results.", []string{
		"alert", "alert counters", "alert failures", "alert recovery", "route usage", "monitor waits", "event rule starts", "event rule tally",
		"rejected accounts", "next end dates", "steady sender", "discovery notice", "backup state", "retention initialised",
		"monitor partners", "monitor ports", "monitor strangers",
	}},
	{Continues, "Alerts of jobs follow the sessions and the work.", []string{
		"stuck session", "job blockage", "missed deadline", "missed trigger start", "job session notifications", "job unit failures", "job result session",
		"withdrawn repair",
	}},
	{Continues, "Positions in the logs of nodes: the lines of the gap are read again, or are missing.", []string{
		"monitor cursor", "monitor bookmark", "monitor receipt", "log reader", "log position", "guest cursor",
	}},
	{Continues, "Calls of the gap are missing, so one that was due then is unknown until the next is due.", []string{"monitor calls", "call uptime"}},
	{Continues, "Positions in this history, which went back with it. A destination keeps what it got in the gap.", []string{
		"destination cursor", "sample cursor", "event rule cursor", "report cursor", "built-in alert cursor", "job session cursor",
	}},
}
