package templates

import (
	"maps"
	"slices"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
)

// variableWrite is the write of one node, by a request or by a file. It decides the variables of the node's templates.
type variableWrite struct {
	node *futago.Node
	// stored are the node's variables before the write.
	stored map[string]string
	// read are the variables that the client may have read and sent back. A file has none.
	read     map[string]string
	warnings []string
}

// takeFromList stores the values of a template's variables that the node's list gives.
func (w *variableWrite) takeFromList(t *Available) error {
	for _, name := range t.variables() {
		if err := w.take(t.Name, name); err != nil {
			return err
		}
	}
	return nil
}

// take stores one value. A node as the API shows it has the value in its list and in its
// variables, so where the two differ, the one that was edited counts.
func (w *variableWrite) take(template, name string) error {
	listed, direct, read := string(w.node.Templates[template][name]), w.node.Variables[name], w.read[name]
	switch {
	case listed == "" || listed == direct:
	case direct == "" || direct == read:
		setVariable(w.node, name, listed)
	case listed == read:
		w.warnings = append(w.warnings, fact.Text(inputfact.VariableDiffers.New(w.node.ID, name, template)))
		return nil
	default:
		return inputfact.VariableDiffers.Error(futago.CodeInvalid, w.node.ID, name, template)
	}
	if listed == "" || listed == read {
		return nil
	}
	return checkVariable(name, listed)
}

// keepNeeded gives the node back the stored variables that its remaining templates need, and reports
// whether it lacked any. drops says whether the write takes a template that the node owns from it.
func (w *variableWrite) keepNeeded(before Survey, drops func(template string) bool) (lacked bool) {
	for _, p := range before.inUse {
		dropped := p.owns(w.node.ID) && drops(p.Name)
		if dropped || p.through(w.node.ID) == "" {
			continue
		}
		for _, name := range p.variables() {
			if w.node.Variables[name] == "" && w.stored[name] != "" {
				setVariable(w.node, name, w.stored[name])
				lacked = true
			}
		}
	}
	return lacked
}

// listed returns the names in the node's list of templates.
func (w *variableWrite) listed() []string { return slices.Sorted(maps.Keys(w.node.Templates)) }
