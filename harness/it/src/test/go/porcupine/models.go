package main

import (
	"maps"
	"math"
	"math/big"
	"slices"

	"github.com/anishathalye/porcupine"
)

const unset int64 = math.MinInt64

func partitionBy(key func(*call) int64) func([]porcupine.Operation) [][]porcupine.Operation {
	return func(history []porcupine.Operation) [][]porcupine.Operation {
		parts := map[int64][]porcupine.Operation{}
		for _, operation := range history {
			k := key(operation.Input.(*call))
			parts[k] = append(parts[k], operation)
		}
		return slices.Collect(maps.Values(parts))
	}
}

// registers has one register for each key.
var registers = porcupine.Model{
	Partition: partitionBy(func(c *call) int64 { return c.key }),
	Init:      func() any { return unset },
	Hash:      func(state any) uint64 { return uint64(state.(int64)) },
	Step: func(state, input, _ any) (bool, any) {
		held, c := state.(int64), input.(*call)
		switch {
		case c.f == "write":
			return true, c.argument.number
		case c.f == "read":
			return c.result.null && held == unset || !c.result.null && held == c.result.number, state
		case held == c.argument.list[0]:
			return true, c.argument.list[1]
		default:
			return c.unknown, state
		}
	},
}

// setByElement is a set whose operations each concern one element.
var setByElement = porcupine.Model{
	Partition: partitionBy(func(c *call) int64 { return c.argument.number }),
	Init:      func() any { return false },
	Step: func(state, input, _ any) (bool, any) {
		c := input.(*call)
		if c.f == "contains" {
			return state.(bool) == (c.result.number == 1), state
		}
		return true, c.f == "add"
	},
}

// growingSet is a bit set with additions and reads of all elements. A read is atomic, so it cannot be partitioned.
var growingSet = func() porcupine.Model {
	type set struct {
		bits *big.Int
		size int
	}
	return porcupine.Model{
		Init:  func() any { return set{bits: new(big.Int)} },
		Equal: func(a, b any) bool { return a.(set).bits.Cmp(b.(set).bits) == 0 },
		Step: func(state, input, _ any) (bool, any) {
			s, c := state.(set), input.(*call)
			absent := func(element int64) bool { return s.bits.Bit(int(element)) == 0 }
			if c.f == "read" {
				return len(c.result.list) == s.size && !slices.ContainsFunc(c.result.list, absent), state
			}
			if !absent(c.argument.number) {
				return true, state
			}
			return true, set{new(big.Int).SetBit(s.bits, int(c.argument.number), 1), s.size + 1}
		},
	}
}()

func hashElements(state any) uint64 {
	var hash uint64
	for _, element := range state.([]int64) {
		hash = hash*1_000_003 + uint64(element)
	}
	return hash
}

func equalElements(a, b any) bool { return slices.Equal(a.([]int64), b.([]int64)) }

// fifoQueue cannot be partitioned, because it orders all elements.
var fifoQueue = porcupine.Model{
	Init:  func() any { return []int64(nil) },
	Equal: equalElements,
	Hash:  hashElements,
	Step: func(state, input, _ any) (bool, any) {
		queue, c := state.([]int64), input.(*call)
		switch {
		case c.f == "enqueue":
			return true, append(slices.Clip(queue), c.argument.number)
		case len(queue) == 0:
			return c.unknown || c.result.null, state
		default:
			return c.unknown || !c.result.null && c.result.number == queue[0], queue[1:]
		}
	},
}

// unorderedQueue holds unique elements in ascending order. An empty response concerns all of them, so it cannot be
// partitioned. A dequeue that timed out can only have taken an element that no other dequeue returned, and those are
// interchangeable, so it takes the least.
func unorderedQueue(history []porcupine.Operation) porcupine.Model {
	returned := map[int64]bool{}
	for _, operation := range history {
		if c := operation.Input.(*call); c.f == "dequeue" && !c.result.null {
			returned[c.result.number] = true
		}
	}
	return porcupine.Model{
		Init:  func() any { return []int64(nil) },
		Equal: equalElements,
		Hash:  hashElements,
		Step: func(state, input, _ any) (bool, any) {
			queue, c := state.([]int64), input.(*call)
			if c.f == "enqueue" {
				at, _ := slices.BinarySearch(queue, c.argument.number)
				return true, slices.Insert(slices.Clip(queue), at, c.argument.number)
			}
			if c.result.null && !c.unknown {
				return len(queue) == 0, state
			}
			at := slices.IndexFunc(queue, func(element int64) bool {
				return c.unknown && !returned[element] || !c.unknown && element == c.result.number
			})
			if at < 0 {
				return c.unknown, state
			}
			return true, slices.Concat(queue[:at], queue[at+1:])
		},
	}
}
