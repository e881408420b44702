package link

import (
	"errors"

	"github.com/futago/futago/internal/futago"
)

// Error is how an error travels between members.
type Error struct {
	Code    futago.Code     `json:"code"`
	Message string          `json:"message"`
	Action  string          `json:"action,omitempty"`
	Leader  futago.MemberID `json:"leader,omitempty"`
	Fact    *futago.Fact    `json:"fact,omitzero"`
}

// ErrorOf makes the form in which err travels; nil for nil.
func ErrorOf(err error) *Error {
	if err == nil {
		return nil
	}
	if e, ok := errors.AsType[*futago.Error](err); ok {
		msg := e.Message
		if e.Err != nil {
			msg += ": " + e.Err.Error()
		}
		return &Error{Code: e.Code, Message: msg, Action: e.Action, Leader: e.Leader, Fact: e.Fact}
	}
	return &Error{Code: futago.CodeInternal, Message: err.Error()}
}

// Err returns the error that has travelled; nil for nil.
func (e *Error) Err() error {
	if e == nil {
		return nil
	}
	return &futago.Error{Code: e.Code, Message: e.Message, Action: e.Action, Leader: e.Leader, Fact: e.Fact}
}
