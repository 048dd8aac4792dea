namespace Hyperscale.Det.Kernel;

/// <summary>Has the compiler write <c>AddTo</c> for this partial type, over all of its state.</summary>
/// <remarks>It leaves out what is marked <see cref="NotInFingerprintAttribute"/>, every type whose name ends
/// in "Config", and the objects that a primary constructor was given, because their owner adds them. The
/// <c>AddTo</c> of a generic type takes a <see cref="FingerprintAdder{T}"/> for each type
/// parameter.
/// A generated fingerprint changes when a field is added or moved, so never store or send one.</remarks>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct)]
public sealed class FingerprintedAttribute : Attribute;

/// <summary>Adds a value whose type a generic machine does not know.</summary>
public delegate void FingerprintAdder<in T>(T value, ref Fingerprint fingerprint);
