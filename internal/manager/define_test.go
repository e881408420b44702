package manager_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/limits"
	"github.com/futago/futago/internal/test/tier"
)

func TestDefine_Limits(t *testing.T) {
	tier.Lab(t)
	t.Parallel()
	s := newPair(t)
	at := s.leader(futago.MemberA)
	group := func(i int) string {
		return fmt.Sprintf(`{"name":"g%d","manual":true,"resources":[{"name":"r","exec":{"start":"true","stop":"true"}}]}`, i)
	}
	file := func(n int) string {
		docs := make([]string, n)
		for i := range docs {
			docs[i] = group(i)
		}
		return "[" + strings.Join(docs, ",") + "]"
	}
	refused := func(method, path, body, want string) {
		t.Helper()
		if reply, _ := s.rest(at, 422, method, path, body); !strings.Contains(reply, want) {
			t.Errorf("%s lacks %q", reply, want)
		}
	}
	refused("POST", "/groups", file(limits.Groups+1), "501 groups; the limit is 500")
	s.rest(at, 200, "POST", "/groups", file(limits.Groups))
	refused("PUT", "/groups/g500", group(500), "501 groups; the limit is 500")
	s.rest(at, 204, "PUT", "/groups/g0", group(0))
}
