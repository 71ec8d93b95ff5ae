package main

import (
	"math"
	"sort"
	"time"

	"github.com/anishathalye/porcupine"
)

// A write without a response may happen at any time after its call.
const never = math.MaxInt64

// The version before the history began: the first operation with a value determines it.
const unknown = -1

// A write or a read of one secret's version. In a write, nil is the next version, of unknown number.
type access struct {
	writes  bool
	value   *int
	returns int64
}

type state struct {
	version int
	// How many writes without a response and a number have happened.
	unanswered int
}

// A KV v2 secret is a register that numbers its own values: a write creates the next one, and deleting the metadata
// writes 0.
//
// Writes without a response and without a number are interchangeable, and trying each at every position would take
// forever. So they are not operations. A gap in the numbers means that as many of them have happened, in the order of
// their calls. An operation after the gap must return after they were called.
func check(history []porcupine.Operation, timeout time.Duration) porcupine.CheckResult {
	var unanswered []int64
	var operations []porcupine.Operation
	for _, operation := range history {
		if operation.Input.(access).value == nil && operation.Return == never {
			unanswered = append(unanswered, operation.Call)
		} else {
			operations = append(operations, operation)
		}
	}
	sort.Slice(unanswered, func(a, b int) bool { return unanswered[a] < unanswered[b] })
	return porcupine.CheckOperationsTimeout(register(unanswered), operations, timeout)
}

func register(unanswered []int64) porcupine.Model {
	return porcupine.Model{
		Init: func() interface{} { return state{unknown, 0} },
		Step: func(before, input, _ interface{}) (bool, interface{}) {
			now, does := before.(state), input.(access)
			// The version that this needs to find, and the one that it leaves.
			finds, leaves := now.version, now.version
			switch {
			case does.value == nil && now.version == unknown:
			case does.value == nil:
				leaves++
			case does.writes && *does.value == 0:
				leaves = 0
			case does.writes:
				finds, leaves = *does.value-1, *does.value
			default:
				finds, leaves = *does.value, *does.value
			}
			happened := now.unanswered
			if now.version != unknown {
				happened += finds - now.version
			}
			if happened < now.unanswered || happened > len(unanswered) {
				return false, before
			}
			if happened > 0 && unanswered[happened-1] > does.returns {
				return false, before
			}
			return true, state{leaves, happened}
		},
	}
}
