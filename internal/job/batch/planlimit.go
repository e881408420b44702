package batch

// PlanLimit asks for the first starts of each of some triggers. Its zero value asks for one page of
// the starts of all.
type PlanLimit struct {
	Triggers []string
	Each     int
}
