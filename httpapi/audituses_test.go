package httpapi

import "testing"

func TestAuditHasOnlyChangedUses(t *testing.T) {
	const a, b, c = `{"node":"a"}`, `{"node":"b","paused":true}`, `{"node":"b"}`
	for _, x := range [][4]string{
		{`{"uses":[` + a + `,` + b + `],"on":"s"}`, `{"uses":[` + a + `,` + c + `],"on":"s"}`, `{"uses":[` + b + `],"on":"s"}`, `{"uses":[` + c + `],"on":"s"}`},
		{`{"on":"s","uses":[` + a + `]}`, `{"on":"t","uses":[` + a + `]}`, `{"on":"s","uses":[]}`, `{"on":"t","uses":[]}`},
		{`{"uses":[` + a + `]}`, ``, `{"uses":[` + a + `]}`, ``},
		{`{"on":"s"}`, `{"uses":[` + a + `]}`, `{"on":"s"}`, `{"uses":[` + a + `]}`},
	} {
		before, after := withChangedUses([]byte(x[0]), []byte(x[1]))
		if string(before) != x[2] || string(after) != x[3] {
			t.Errorf("%s to %s: recorded %s to %s", x[0], x[1], before, after)
		}
	}
}
