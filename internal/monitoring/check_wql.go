package monitoring

import "cmp"

var _ = declare(Type{
	Name:         "wql",
	UsesWinRM:    true,
	validate:     func(c *Check) error { return c.WQL.validate() },
	bytesPerNode: func(c *Check) int64 { return expandedBytes(c.WQL.Query) + 64*int64(len(c.WQL.Expect)) },
})

// WQL queries WMI over WinRM. Numeric properties become metrics.
type WQL struct {
	Query     string             `json:"query" doc:"Node variables are escaped for use in a quoted string."`
	Namespace string             `json:"namespace,omitempty" vars:"text" doc:"Default root/cimv2."`
	Key       string             `json:"key,omitempty" doc:"The property that names each instance. Without it, the query must return one."`
	Expect    map[string]Pattern `json:"expect,omitempty" doc:"Patterns that properties must match."`
}

func (q *WQL) validate() error {
	err := cmp.Or(require(q.Query != "" && len(q.Query) <= 16<<10, "query: is required, with at most 16 KiB"), validateText("query", q.Query, nil))
	for name, p := range q.Expect {
		err = cmp.Or(err, p.validate("expect."+name))
	}
	return err
}
