package work

// PassOver is the request of the result with which the leader ends a run whose agent is away. No
// start is granted to that request, so the result has no effect on a run that has begun meanwhile.
const PassOver = "pass-over"
