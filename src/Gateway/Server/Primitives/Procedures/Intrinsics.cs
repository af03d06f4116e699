namespace Quorate.Server.Primitives.Procedures;

/// <summary>The script that turns a new Jint engine into one that calls can share.</summary>
internal static class Intrinsics
{
    /// <summary>
    /// Evaluates to a function that removes every global that is not listed, replaces every built-in function with <c>guard(label, function)</c>, and
    /// freezes all that remains. No call can then leave anything behind for the next one.
    /// </summary>
    public const string Harden = """
        (guard, text) => {
          'use strict';
          const { defineProperty, freeze, getOwnPropertyDescriptor, getPrototypeOf } = Object;
          const { ownKeys } = Reflect;
          const errors = [Error, EvalError, RangeError, ReferenceError, SyntaxError, TypeError, URIError];
          const allowed = ['globalThis', 'undefined', 'NaN', 'Infinity', 'isFinite', 'isNaN', 'parseFloat', 'parseInt', 'decodeURI', 'decodeURIComponent',
            'encodeURI', 'encodeURIComponent', 'Array', 'BigInt', 'Boolean', 'Function', 'JSON', 'Map', 'Math', 'Number', 'Object', 'RegExp', 'Set', 'String',
            'Symbol', ...errors.map(error => error.name)];
          const iterators = [[].values(), ''[Symbol.iterator](), new Map().keys(), new Set().keys(), ''.matchAll(/a/g)].map(getPrototypeOf);
          const iterator = getPrototypeOf(iterators[0]);
          const removeAll = (owner, keys) => keys.forEach(key => delete owner[key]);
          removeAll(globalThis, ownKeys(globalThis).filter(key => !allowed.includes(key)));
          removeAll(iterator, ownKeys(iterator).filter(key => key !== Symbol.iterator));
          removeAll(Math, ['random']);
          removeAll(Array, ['fromAsync']);
          removeAll(String, ['raw']);
          removeAll(Symbol, ['for', 'keyFor']);
          removeAll(JSON, ['rawJSON', 'isRawJSON']);
          removeAll(RegExp.prototype, ['compile']);
          [Object, Array, Number, BigInt].forEach(type => removeAll(type.prototype, ['toLocaleString']));

          // The original constructors take input of any size, and RegExp remembers the last match.
          for (const original of [RegExp, BigInt]) {
            const create = guard(original.name, original);
            const stub = function (value, flags) { return create(value, flags); };
            defineProperty(stub, 'name', { value: original.name });
            stub.prototype = original.prototype;
            original.prototype.constructor = globalThis[original.name] = stub;
          }

          // See StringFunction.
          ownKeys(String).forEach(key => defineProperty(text, key, getOwnPropertyDescriptor(String, key)));
          text.prototype.constructor = globalThis.String = Object.setPrototypeOf(text, Function.prototype);

          // A frozen inherited property would prevent assignments such as error.name = 'X' or counts.constructor = 1.
          const overridable = [Object.prototype, ...errors.map(error => error.prototype)];
          const inherit = (key, value) => ({
            get: () => value,
            set(own) { defineProperty(this, key, { value: own, writable: true, enumerable: true, configurable: true }); },
          });

          const isObject = value => Object(value) === value;
          const isMethod = value => typeof value === 'function' && !getOwnPropertyDescriptor(value, 'prototype') && value !== Function.prototype;
          const owners = new Map([[globalThis, 'globalThis'], ...iterators.map(each => [each, 'Iterator'])]);
          for (const name of allowed.filter(name => name !== 'globalThis' && isObject(globalThis[name]) && !isMethod(globalThis[name]))) {
            owners.set(globalThis[name], name);
            if (globalThis[name].prototype) owners.set(globalThis[name].prototype, `${name}.prototype`);
          }
          const frozen = new Set([(function () { return getOwnPropertyDescriptor(arguments, 'callee').get; })(), [].values]);
          const changes = [];
          for (const [owner, path] of owners) {
            const visit = (value, label) => isObject(value) && !owners.has(value) && owners.set(value, label);
            visit(getPrototypeOf(owner), `${path}.__proto__`);
            for (const key of ownKeys(owner)) {
              const label = owner === globalThis ? String(key) : `${path}.${key.description ?? key}`;
              let property = getOwnPropertyDescriptor(owner, key);
              for (const part of ['value', 'get', 'set']) {
                if (!isMethod(property[part])) {
                  visit(property[part], label);
                } else {
                  frozen.add(property[part]);
                  frozen.add(property[part] = property.configurable ? guard(label, property[part]) : property[part]);
                }
              }
              if (overridable.includes(owner) && 'value' in property) {
                property = inherit(key, property.value);
                frozen.add(property.get).add(property.set);
              }
              if (getOwnPropertyDescriptor(owner, key).configurable) changes.push([owner, key, property]);
            }
          }

          owners.delete(globalThis);
          const all = [...owners.keys(), ...frozen];
          for (const change of changes) defineProperty(change[0], change[1], change[2]);
          for (let i = 0; i < all.length; i++) freeze(all[i]);
        }
        """;
}
