package futago

// Budget is what all configuration together may take from a leader, and what it takes.
type Budget struct {
	// Memory is an estimate in bytes. Its limit follows the smaller manager's memory.
	Memory Allowance `json:"memory"`
	// MemoryByKind splits its use by collection, such as "monitors".
	MemoryByKind map[string]int64 `json:"memory_by_kind,omitempty"`
	// Pairs counts the pairs of enabled monitor and node.
	Pairs Allowance `json:"pairs"`
	// EventSteps is the work of rules and triggers for each character of every event.
	EventSteps Allowance `json:"event_steps"`
	// AlertSteps is the comparisons of routes, silences and dependencies for each alert.
	AlertSteps Allowance `json:"alert_steps"`
}

// Allowance is a limit and its use.
type Allowance struct {
	Used  int64 `json:"used"`
	Limit int64 `json:"limit"`
}
