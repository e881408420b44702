package futago_test

import (
	"fmt"
	"testing"

	"github.com/futago/futago/internal/futago"
)

func TestUnitMayHaveMaxJobs(t *testing.T) {
	var u futago.JobUnit
	u.ID = "unit"
	for i := range futago.MaxJobs + 1 {
		u.Jobs = append(u.Jobs, futago.Job{ID: futago.JobID(fmt.Sprint("j", i)), Approval: &futago.JobApproval{Question: "q"}})
	}
	if u.Validate() == nil {
		t.Error("one job more than the limit was accepted")
	}
	u.Jobs = u.Jobs[:futago.MaxJobs]
	if err := u.Validate(); err != nil {
		t.Error(err)
	}
}
