package main

import (
	"strings"
	"testing"
	"text/tabwriter"

	"github.com/futago/futago"
)

func TestHeadlineQualifiesFull(t *testing.T) {
	for want, st := range map[string]futago.ClusterStatus{
		"UNTESTED":         {UntestedFenceDevices: []string{"bmc"}},
		"CANNOT FAIL OVER": {Groups: []futago.GroupPlace{{Group: "files", Unfit: "it does not report"}}},
		"SECRETS ARE LOST": {UnreadableSecrets: []string{"channels/ops"}},
	} {
		var out strings.Builder
		st.Redundancy = futago.RedundancyFull
		new(statusCmd).show(tabwriter.NewWriter(&out, 0, 0, 2, ' ', 0), st)
		if headline, _, _ := strings.Cut(out.String(), "\n"); !strings.Contains(headline, want) {
			t.Errorf("%q lacks %q", headline, want)
		}
	}
}
