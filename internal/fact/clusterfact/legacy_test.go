package clusterfact

import (
	"testing"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
)

func TestFindingsOfEarlierReleases(t *testing.T) {
	for text, want := range map[string]*fact.Kind{
		"manager b does not answer: check its host and the network between (fence device x of host b is failing)": ManagerSilent,
		"manager b has not joined yet: issue a token (futago token join --member b)":                              NotJoined,
		"fence device x of host a is failing: down; host b does not answer and is being fenced; if that":          Fencing,
		"the third member w is 900 entries behind and catching up":                                                Behind,
		"open: the leader contradicts entry 7, and this member has applied all up to 9: there are two histories":  TwoHistories,
		"group web has failed on host a: manager b has not joined yet":                                            nil,
	} {
		got := Of(&futago.ClusterStatus{Findings: []string{text}})[0]
		if fact.Text(got) != text || want == nil && got.Code != "sentence" || want != nil && !fact.Is(got, want) {
			t.Errorf("%s: got %+v, want %+v and the same text", text, got, want)
		}
	}
}
