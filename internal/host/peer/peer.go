// Package peer says what the answers of neighbouring systems mean. No failure is ever good news.
package peer

import (
	"net/http"
)

// Outcome is what a failed exchange with a peer means.
type Outcome int

const (
	// Works says that nothing has failed.
	Works Outcome = iota
	// Silent says that the peer does not answer, or is broken. What was known stays, and an alert names the peer.
	Silent
	// CredentialRefused is Silent because of a credential between the two, which the alert names.
	CredentialRefused
	// ItemRefused says that the peer refuses one user or item. Only that one ends.
	ItemRefused
)

// OfOAuth returns the outcome of a failed request for a token. The error code decides, because
// providers differ in their HTTP statuses. It is empty if the provider has sent none.
func OfOAuth(code string) Outcome {
	switch code {
	case "invalid_client", "unauthorized_client",
		"deleted_client", "disabled_client": // Google
		return CredentialRefused
	case "invalid_grant", "invalid_request", "invalid_scope", "access_denied", "expired_token",
		"interaction_required", "login_required", "consent_required", "account_selection_required",
		"authorization_declined", "bad_verification_code", // Entra ID
		"not_allowed",                           // Keycloak
		"admin_policy_enforced", "org_internal": // Google
		return ItemRefused
	}
	return Silent
}

// OfStatus returns the outcome of an HTTP request. The status is 0 if there was no reply.
func OfStatus(status int) Outcome {
	switch status {
	case http.StatusUnauthorized, http.StatusForbidden:
		return CredentialRefused
	case http.StatusBadRequest, http.StatusConflict:
		return ItemRefused
	}
	if status/100 == 2 {
		return Works
	}
	return Silent
}

// Standing is what is known of a peer that sends data.
type Standing struct {
	Outcome Outcome
	// Awaited says that its data may be missing although it has not failed: it is late, or has only just resumed.
	Awaited bool
}

// Current reports whether the absence of something from its data is evidence.
func (s Standing) Current() bool { return s == Standing{} }
