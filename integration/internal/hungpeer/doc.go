// Package hungpeer tests HTTP clients against a server that accepts connections and never answers.
package hungpeer
