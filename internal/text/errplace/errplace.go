// Package errplace finds where in its input an error is: the line of a file, or the job of a unit and its field.
// An error carries its place as a value, so that a form need not read the sentence.
package errplace

import (
	"errors"
	"fmt"

	"github.com/futago/futago/internal/futago"
)

// Line is the cause of an error that is in a line of a file. It adds nothing to the error's text.
type Line struct {
	Number int
	// Cause may be nil.
	Cause error
}

// Error returns the text of the cause, or "".
func (l Line) Error() string {
	if l.Cause == nil {
		return ""
	}
	return l.Cause.Error()
}

// Unwrap returns the cause.
func (l Line) Unwrap() error { return l.Cause }

// LineOf returns the line of an error, or 0.
func LineOf(err error) int {
	line, _ := errors.AsType[Line](err)
	return line.Number
}

// The root package cannot import this one, so its errors have these methods instead.
type (
	inJob interface {
		error
		FaultyJob() futago.JobID
	}
	inField interface {
		error
		FaultyField() string
	}
)

type jobError struct {
	error
	job futago.JobID
}

func (e jobError) Unwrap() error           { return e.error }
func (e jobError) FaultyJob() futago.JobID { return e.job }

// JobPrefix is how the text of an error in a job begins.
func JobPrefix(job futago.JobID) string { return fmt.Sprintf("job %q: ", job) }

// InJob returns the refusal of a unit because of a mistake in one of its jobs.
func InJob(job futago.JobID, mistake error) error {
	return jobError{futago.Errorf(futago.CodeInvalid, "%s%v", JobPrefix(job), mistake), job}
}

// JobOf returns the job that an error is in, or "".
func JobOf(err error) futago.JobID {
	e, found := errors.AsType[inJob](err)
	if !found {
		return ""
	}
	return e.FaultyJob()
}

// FieldOf returns the path of the field that an error is in, within its job or unit, or "".
func FieldOf(err error) string {
	e, found := errors.AsType[inField](err)
	if !found {
		return ""
	}
	return e.FaultyField()
}
