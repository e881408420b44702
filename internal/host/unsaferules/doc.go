// Package unsaferules takes safety rules out of force, to prove that tests of the whole
// product would notice a missing one. It does so only in a binary with the build tag
// unsaferules; any other one does not even know the variable.
package unsaferules
