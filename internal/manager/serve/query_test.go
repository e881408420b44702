package serve

import (
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
)

// A leader of an older release sends its error next to the empty fields of the reply.
func TestLeaderQueryReadsReplies(t *testing.T) {
	for body, want := range map[string]futago.Code{
		`{"agents":[{}]}`: "",
		`{"agents":null,"error":{"code":"not-leader","message":"m"}}`: futago.CodeNotLeader,
		`{"error":{"code":"not-leader","message":"m"}}`:               futago.CodeNotLeader,
		`{"agents":[{}`: futago.CodeUnavailable,
		`{"agents":1}`:  futago.CodeUnavailable,
		``:              futago.CodeUnavailable,
	} {
		reply, err := Query[struct{ Agents []futago.AgentStatus }]{}.read(futago.MemberA, strings.NewReader(body))
		if want == "" && (err != nil || len(reply.Agents) != 1) || want != "" && futago.CodeOf(err) != want {
			t.Errorf("%s: got %v, %v, want code %q", body, reply, err, want)
		}
	}
}
