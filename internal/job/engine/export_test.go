package engine

// InputBudget is the work that one input may do.
const InputBudget = inputBudget
