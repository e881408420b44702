// Package clusterfact declares what a manager reports about the cluster: the findings and the advice
// of its status, and the errors that other programs act on.
package clusterfact

import (
	"strings"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
)

// Add appends findings to a status, each as a fact and as its sentence.
func Add(st *futago.ClusterStatus, list ...*futago.Fact) {
	for _, f := range list {
		st.Findings = append(st.Findings, fact.Text(f))
		st.FindingFacts = append(st.FindingFacts, f)
	}
}

// Set replaces the findings of a status.
func Set(st *futago.ClusterStatus, list ...*futago.Fact) {
	st.Findings, st.FindingFacts = nil, nil
	Add(st, list...)
}

// Advise appends advice to a status, each as a fact and as its sentence.
func Advise(st *futago.ClusterStatus, list ...*futago.Fact) {
	for _, f := range list {
		st.Advice = append(st.Advice, fact.Text(f))
		st.AdviceFacts = append(st.AdviceFacts, f)
	}
}

// AdviseText appends advice that has no fact of its own.
func AdviseText(st *futago.ClusterStatus, texts ...string) {
	for _, text := range texts {
		Advise(st, fact.Sentence(text))
	}
}

// Of returns the findings of a status, most urgent first.
func Of(st *futago.ClusterStatus) []*futago.Fact { return besideEach(st.Findings, st.FindingFacts) }

// AdviceOf returns the advice in a status.
func AdviceOf(st *futago.ClusterStatus) []*futago.Fact { return besideEach(st.Advice, st.AdviceFacts) }

func besideEach(texts []string, facts []*futago.Fact) []*futago.Fact {
	if len(facts) != len(texts) {
		facts = make([]*futago.Fact, len(texts))
	}
	list := make([]*futago.Fact, len(texts))
	for i, text := range texts {
		list[i] = Beside(text, facts[i])
	}
	return list
}

// Beside returns the fact that a manager has sent beside a text. It returns the text if there
// is none, or if it is of a later release and this program cannot render it.
func Beside(text string, f *futago.Fact) *futago.Fact {
	if fact.Known(f) {
		return f
	}
	return fact.Sentence(text)
}

// First returns the most urgent finding that is or contains a fact of one of the kinds, or nil.
func First(st *futago.ClusterStatus, of ...*fact.Kind) *futago.Fact {
	for _, f := range Of(st) {
		if fact.Find(f, of...) != nil {
			return f
		}
	}
	return nil
}

// Maintenance is the finding of a manager that is being worked on.
func Maintenance(m futago.Maintenance) *futago.Fact {
	return InMaintenance.New(m.Member, m.By, m.Until.UTC().Format("2006-01-02 15:04"), m.Reason)
}

// WithoutAdvice returns the statement of an error. In one without a fact, the advice follows a semicolon.
func WithoutAdvice(text string, f *futago.Fact) string {
	switch {
	case !fact.Known(f):
		statement, _, _ := strings.Cut(text, "; ")
		return statement
	case fact.Is(f, Corrupt, fact.Failure):
		return WithoutAdvice(text, f.Cause)
	default:
		return fact.Statement(f)
	}
}
